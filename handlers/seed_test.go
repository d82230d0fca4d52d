package handlers

import "flag"

// The property tests draw the same cases in every run. To search further, pass -rapid.seed=0 for a random seed.
func init() {
	if err := flag.Set("rapid.seed", "1"); err != nil {
		panic(err)
	}
}
