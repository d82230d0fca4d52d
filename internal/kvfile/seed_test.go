package kvfile_test

import "fingerpost/internal/testing/testenv"

func init() { testenv.SeedRapid() }
