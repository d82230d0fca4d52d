package repocheck

import (
	"go/ast"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fingerpost/config"
)

// receiver returns the name of a method's type.
func receiver(d *ast.FuncDecl) (name string) {
	ast.Inspect(d.Recv.List[0].Type, func(n ast.Node) bool {
		if x, ok := n.(*ast.Ident); ok && name == "" {
			name = x.Name // type parameters follow
		}
		return name == ""
	})
	return name
}

// members returns the methods and fields of all types, by folder and type. Functions have the type "".
func members(all []source) map[string]map[string]bool {
	out := make(map[string]map[string]bool)
	for _, s := range all {
		add := func(typ string, names ...*ast.Ident) {
			key := s.dir + "." + typ
			if out[key] == nil {
				out[key] = make(map[string]bool)
			}
			for _, name := range names {
				out[key][name.Name] = true
			}
		}
		ast.Inspect(s.ast, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv == nil {
					add("", n.Name)
				} else {
					add(receiver(n), n.Name)
				}
				return false
			case *ast.TypeSpec:
				add(n.Name.Name)
				ast.Inspect(n.Type, func(x ast.Node) bool {
					if f, ok := x.(*ast.Field); ok {
						add(n.Name.Name, f.Names...)
					}
					return true
				})
			}
			return true
		})
	}
	return out
}

var qualified = regexp.MustCompile(`\b([A-Za-z]\w*)\.([A-Za-z]\w*)\b`)

// TestCommentsNameWhatThereIs checks names such as plan.checkConflicts in comments.
func TestCommentsNameWhatThereIs(t *testing.T) {
	atRoot(t)
	all := sources(t)
	known := members(all)
	for _, s := range all {
		for _, group := range s.ast.Comments {
			for _, m := range qualified.FindAllStringSubmatch(group.Text(), -1) {
				of := known[s.dir+"."+m[1]]
				if _, setting := config.Find(m[0]); of != nil && !of[m[2]] && !setting && m[2] != "go" {
					t.Errorf("%s: the comment names %s, which does not exist: was it renamed?", s.at(group), m[0])
				}
			}
		}
	}
}

// TestArchitectureNamesWhatThereIs checks the files, types and functions that the page names.
func TestArchitectureNamesWhatThereIs(t *testing.T) {
	atRoot(t)
	var files []string
	err := filepath.WalkDir(".", func(p string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && strings.HasPrefix(d.Name(), ".") && p != "." && p != ".ci" {
			return fs.SkipDir
		}
		files = append(files, filepath.ToSlash(p))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	declared := make(map[string]bool)
	for typ, names := range members(sources(t)) {
		name := strings.TrimPrefix(path.Ext(typ), ".")
		declared[name] = true
		for member := range names {
			declared[member], declared[name+"."+member] = true, true
		}
	}
	const page = "docs/architecture.md"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, code := range inlineCode.FindAllString(string(text), -1) {
		name := strings.Trim(code, "`")
		isFile := func(file string) bool { // the page shortens paths
			for more := true; more; _, file, more = strings.Cut(file, "/") {
				if ok, _ := path.Match(name, file); ok {
					return true
				}
			}
			return false
		}
		if name != "" && !strings.ContainsAny(name, " =") && !declared[name] && !slices.ContainsFunc(files, isFile) {
			t.Errorf("%s names %s, which does not exist: was it renamed?", page, name)
		}
	}
}
