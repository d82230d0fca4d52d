package typo

import "fingerpost/internal/testing/testenv"

func init() { testenv.SeedRapid() }
