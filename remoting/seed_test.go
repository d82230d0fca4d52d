package remoting_test

import "fingerpost/internal/testing/testenv"

func init() { testenv.SeedRapid() }
