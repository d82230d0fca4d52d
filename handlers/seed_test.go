package handlers

import "fingerpost/internal/testing/testenv"

func init() { testenv.SeedRapid() }
