// Command unused prints those of a package's files that Make does not need, such as the course's tester.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"strings"
)

// A method counts as a part of its type.
func declaredNames(file *ast.File) (names []string) {
	for name := range file.Scope.Objects {
		names = append(names, name)
	}
	for _, declaration := range file.Decls {
		if function, isFunction := declaration.(*ast.FuncDecl); !isFunction {
			continue
		} else if function.Recv != nil && len(function.Recv.List) > 0 {
			names = append(names, firstName(function.Recv.List[0].Type))
		} else if function.Name.Name == "init" && !importsTester(file) {
			names = append(names, "init")
		}
	}
	return names
}

func firstName(expression ast.Expr) (name string) {
	ast.Inspect(expression, func(node ast.Node) bool {
		if identifier, isName := node.(*ast.Ident); isName && name == "" {
			name = identifier.Name
		}
		return true
	})
	return name
}

func importsTester(file *ast.File) bool {
	for _, imported := range file.Imports {
		if path := imported.Path.Value; path == `"testing"` || strings.HasSuffix(path, `/tester1"`) {
			return true
		}
	}
	return false
}

// The parser leaves out the keys of literals, because those of a struct are only field names.
func usedNames(file *ast.File) (names []string) {
	for _, identifier := range file.Unresolved {
		names = append(names, identifier.Name)
	}
	ast.Inspect(file, func(node ast.Node) bool {
		if pair, isPair := node.(*ast.KeyValueExpr); isPair {
			names = append(names, "const "+firstName(pair.Key))
		}
		return true
	})
	return names
}

func main() {
	files, declaredIn := map[string]*ast.File{}, map[string][]string{}
	for _, path := range os.Args[1:] {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.AllErrors)
		if file == nil || strings.HasSuffix(path, "_test.go") {
			continue
		}
		files[path] = file
		for _, name := range declaredNames(file) {
			declaredIn[name] = append(declaredIn[name], path)
			if object := file.Scope.Lookup(name); object != nil && object.Kind == ast.Con {
				declaredIn["const "+name] = declaredIn[name]
			}
		}
		if err != nil && file.Name.Name != "" { // the compiler will report the syntax error
			declaredIn["init"] = append(declaredIn["init"], path)
		}
	}
	if declaredIn["Make"] == nil { // likewise
		return
	}
	for needed := []string{"Make", "init"}; len(needed) > 0; needed = needed[1:] {
		for _, path := range declaredIn[needed[0]] {
			if file := files[path]; file != nil {
				needed = append(append(needed, declaredNames(file)...), usedNames(file)...)
				delete(files, path)
			}
		}
	}
	for path := range files {
		fmt.Println(path)
	}
}
