package main

// The course's tester is in the same package as the Raft, in ordinary files. It needs the course's network and a module
// from elsewhere, so the copy is made without it.

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// isTester goes by the contents, since a Raft may have a config.go or a server.go of its own.
func isTester(f *file) bool {
	importsTesting := slices.ContainsFunc(f.syntax.Imports, func(s *ast.ImportSpec) bool { return importPath(s) == "testing" })
	return !f.declaresMake() && (importsTesting || f.declares("rfsrv") || f.declares("Rfproxy"))
}

// removeTester removes the tester's declarations, and the author's functions that refer to them. What the Raft uses stays,
// such as a constant.
func removeTester(files []*file) {
	var ofTester []string
	for _, f := range files {
		if f.isTester {
			ofTester = slices.AppendSeq(ofTester, maps.Keys(f.syntax.Scope.Objects))
		}
	}
	used, unused := map[string]bool{"Make": true}, map[ast.Decl]bool{}
	for _, f := range files {
		for _, declaration := range f.syntax.Decls {
			names := f.namesIn(declaration)
			function, isFunction := declaration.(*ast.FuncDecl)
			isHelper := isFunction && function.Recv == nil && function.Name.Name != "init"
			if f.isTester || isHelper && slices.ContainsFunc(ofTester, func(name string) bool { return names[name] }) {
				unused[declaration] = true
			} else {
				maps.Copy(used, names)
			}
		}
	}
	for before := -1; before != len(unused); {
		before = len(unused)
		for _, f := range files {
			for _, declaration := range f.syntax.Decls {
				if unused[declaration] && slices.ContainsFunc(namesDeclaredBy(declaration), func(n string) bool { return used[n] }) {
					delete(unused, declaration)
					maps.Copy(used, f.namesIn(declaration))
				}
			}
		}
	}
	for _, f := range files {
		f.remove(unused)
	}
}

// remove removes declarations, and the imports that only they needed.
func (f *file) remove(unused map[ast.Decl]bool) {
	inRemoved, inKept := map[string]bool{}, map[string]bool{}
	f.syntax.Decls = slices.DeleteFunc(f.syntax.Decls, func(declaration ast.Decl) bool {
		if group, ok := declaration.(*ast.GenDecl); ok && group.Tok == token.IMPORT {
			return false
		}
		if !unused[declaration] {
			maps.Copy(inKept, f.namesIn(declaration))
			return false
		}
		maps.Copy(inRemoved, f.namesIn(declaration))
		f.replace(declaration.Pos(), declaration.End(), "")
		return true
	})
	f.syntax.Imports = slices.DeleteFunc(f.syntax.Imports, func(spec *ast.ImportSpec) bool {
		isUnused := !inKept[importName(spec)] && (inRemoved[importName(spec)] || f.isTester)
		if isUnused {
			f.replace(spec.Pos(), spec.End(), `_ "unsafe"`)
		}
		return isUnused
	})
}

// namesIn returns the names that may refer to something at the level of the package.
func (f *file) namesIn(node ast.Node) map[string]bool {
	names := map[string]bool{}
	ast.Inspect(node, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			maps.Copy(names, f.namesIn(node.X))
			return false
		case *ast.Ident:
			if node.Obj == nil || node.Obj == f.syntax.Scope.Lookup(node.Name) {
				names[node.Name] = true
			}
		}
		return true
	})
	return names
}

// namesDeclaredBy counts a method as a part of its type.
func namesDeclaredBy(declaration ast.Decl) (names []string) {
	switch declaration := declaration.(type) {
	case *ast.FuncDecl:
		if declaration.Recv == nil {
			return []string{declaration.Name.Name}
		}
		for node := range ast.Preorder(declaration.Recv.List[0].Type) {
			if name, ok := node.(*ast.Ident); ok {
				return []string{name.Name}
			}
		}
	case *ast.GenDecl:
		for _, spec := range declaration.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, spec.Name.Name)
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					names = append(names, name.Name)
				}
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "_" })
}

// habitsOfTester says what the service may be expected to do, which has changed over the years. Until 2022, it called
// CondInstallSnapshot, and a later Raft may still have such a method that must not be called. In 2021, it also
// ignored commands that it already had.
func habitsOfTester(files []*file) (asksBeforeInstalling, ignoresOldCommands bool) {
	tester := ""
	for _, f := range files {
		if f.isTester {
			tester += regexp.MustCompile(`//.*`).ReplaceAllString(f.text, "")
		}
	}
	return tester == "" || strings.Contains(tester, ".CondInstallSnapshot("), strings.Contains(tester, "CommandIndex > lastApplied")
}

// emptyAnnotations is for a Raft that annotates the tester's timeline, which is possible since 2025.
func emptyAnnotations(tester []*file) string {
	text := fmt.Sprintf("package %s\n", tester[0].syntax.Name.Name)
	for _, f := range tester {
		for _, declaration := range f.syntax.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok && function.Recv == nil && strings.Contains(function.Name.Name, "Annotat") {
				text += fmt.Sprintf("func %s(...interface{}) int64 { return 0 }\n", function.Name.Name)
			}
		}
	}
	return text
}
