package warmfile

import (
	"encoding/gob"
	"reflect"
	"sync"

	"fingerpost/api"
)

// storedPackage begins the type names under which gob stores the values of sentences. It is part of the file format,
// so it stays the same if the module is renamed.
const storedPackage = "fingerpost/api"

// Builds of 0.5.0 and earlier in a renamed module stored values under their own import path. gob allows one name
// for each type, so such values are read into separate types.
type (
	renamedTime  Time
	renamedNames Names
)

// registerValueTypes tells gob the types that the values of a [Sentence] can have, besides the basic types.
var registerValueTypes = sync.OnceFunc(func() {
	gob.RegisterName(storedPackage+".Time", Time{})
	gob.RegisterName(storedPackage+".Names", Names{})
	if importPath := reflect.TypeFor[api.Time]().PkgPath(); importPath != storedPackage {
		gob.RegisterName(importPath+".Time", renamedTime{})
		gob.RegisterName(importPath+".Names", renamedNames{})
	}
})

func storeValue(value any) any {
	switch v := value.(type) {
	case nil:
		return "" // gob cannot skip nil, so Unmarshal would refuse the whole file
	case api.Time:
		return storeTime(v)
	case api.Names:
		return storeNames(v)
	}
	return value
}

func loadValue(value any) any {
	switch v := value.(type) {
	case Time:
		return loadTime(v)
	case Names:
		return loadNames(v)
	case renamedTime:
		return loadTime(Time(v))
	case renamedNames:
		return loadNames(Names(v))
	}
	return value
}
