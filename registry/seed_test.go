package registry

import "fingerpost/internal/testing/testenv"

func init() { testenv.SeedRapid() }
