package overview

import (
	"encoding/gob"
	"reflect"

	"fingerpost/api"
)

// savedPackage begins the names under which gob saves the values of sentences. It is part of the file format, so
// it stays the same if the module is renamed.
const savedPackage = "fingerpost/api"

// Builds of 0.5.0 and earlier in a renamed module saved values under their own import path. gob allows one name
// for each type, so these are read into types of their own.
type (
	renamedTime  api.Time
	renamedNames api.Names
)

// registerValues tells gob the types that the values of sentences have.
func registerValues() {
	gob.RegisterName(savedPackage+".Time", api.Time{})
	gob.RegisterName(savedPackage+".Names", api.Names{})
	if own := reflect.TypeFor[api.Time]().PkgPath(); own != savedPackage {
		gob.RegisterName(own+".Time", renamedTime{})
		gob.RegisterName(own+".Names", renamedNames{})
	}
}

// updateValues gives the values of a saved sentence the types that the program uses.
func updateValues(s *api.Sentence) {
	for name, value := range s.Values {
		switch v := value.(type) {
		case renamedTime:
			s.Values[name] = api.Time(v)
		case renamedNames:
			s.Values[name] = api.Names(v)
		}
	}
}
