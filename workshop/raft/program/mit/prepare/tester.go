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

// isTester reports whether a file is part of the tester. It goes by the contents, since a Raft may have a config.go or
// a server.go of its own.
func isTester(f *file) bool {
	isTesting := func(spec *ast.ImportSpec) bool { return importPath(spec) == "testing" }
	importsTesting := slices.ContainsFunc(f.syntax.Imports, isTesting)
	declaresTesterType := f.declares("rfsrv") || f.declares("Rfproxy")
	return !f.declaresMake() && (importsTesting || declaresTesterType)
}

// removeTester removes the tester's declarations, and the author's functions that refer to them. What the Raft uses
// stays, such as a constant.
func removeTester(files []*file) {
	var testerNames []string
	for _, f := range files {
		if f.isTester {
			testerNames = slices.AppendSeq(testerNames, maps.Keys(f.syntax.Scope.Objects))
		}
	}

	used := map[string]bool{"Make": true}
	unused := map[ast.Decl]bool{}
	for _, f := range files {
		for _, declaration := range f.syntax.Decls {
			names := f.namesIn(declaration)
			function, isFunction := declaration.(*ast.FuncDecl)
			isHelper := isFunction && function.Recv == nil && function.Name.Name != "init"
			if f.isTester || (isHelper && containsAny(names, testerNames)) {
				unused[declaration] = true
			} else {
				maps.Copy(used, names)
			}
		}
	}
	keepReachable(files, used, unused)

	for _, f := range files {
		f.remove(unused)
	}
}

// keepReachable deletes from unused every declaration that the used names refer to, directly or indirectly.
func keepReachable(files []*file, used map[string]bool, unused map[ast.Decl]bool) {
	hasChanged := true
	for hasChanged {
		hasChanged = false
		for _, f := range files {
			for _, declaration := range f.syntax.Decls {
				if unused[declaration] && containsAny(used, namesDeclaredBy(declaration)) {
					delete(unused, declaration)
					maps.Copy(used, f.namesIn(declaration))
					hasChanged = true
				}
			}
		}
	}
}

func containsAny(set map[string]bool, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return set[name] })
}

// remove removes declarations, and the imports that only they needed.
func (f *file) remove(unused map[ast.Decl]bool) {
	namesInRemoved := map[string]bool{}
	namesInKept := map[string]bool{}
	var keptDeclarations []ast.Decl
	for _, declaration := range f.syntax.Decls {
		group, isGroup := declaration.(*ast.GenDecl)
		switch {
		case isGroup && group.Tok == token.IMPORT:
			keptDeclarations = append(keptDeclarations, declaration)
		case unused[declaration]:
			maps.Copy(namesInRemoved, f.namesIn(declaration))
			f.replace(declaration.Pos(), declaration.End(), "")
		default:
			maps.Copy(namesInKept, f.namesIn(declaration))
			keptDeclarations = append(keptDeclarations, declaration)
		}
	}
	f.syntax.Decls = keptDeclarations

	var keptImports []*ast.ImportSpec
	for _, spec := range f.syntax.Imports {
		name := importName(spec)
		isUnused := !namesInKept[name] && (namesInRemoved[name] || f.isTester)
		if isUnused {
			f.replace(spec.Pos(), spec.End(), `_ "unsafe"`) // does nothing, but keeps the import statement valid
		} else {
			keptImports = append(keptImports, spec)
		}
	}
	f.syntax.Imports = keptImports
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

// namesDeclaredBy returns the names that a declaration introduces. For a method, it returns the name of its type.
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

var lineComment = regexp.MustCompile(`//.*`)

// testerBehavior says what the service may be expected to do, which has changed over the years. Until 2022, it called
// CondInstallSnapshot, and a later Raft may still have such a method that must not be called. In 2021, it also
// ignored commands that it already had.
func testerBehavior(files []*file) (asksBeforeInstalling, ignoresOldCommands bool) {
	tester := ""
	for _, f := range files {
		if f.isTester {
			tester += lineComment.ReplaceAllString(f.text, "")
		}
	}

	asksBeforeInstalling = tester == "" || strings.Contains(tester, ".CondInstallSnapshot(")
	ignoresOldCommands = strings.Contains(tester, "CommandIndex > lastApplied")
	return asksBeforeInstalling, ignoresOldCommands
}

// emptyAnnotations returns Go source with a stub for each function that annotates the tester's timeline. A Raft may
// call those since 2025.
func emptyAnnotations(tester []*file) string {
	text := fmt.Sprintf("package %s\n", tester[0].syntax.Name.Name)
	for _, f := range tester {
		for _, declaration := range f.syntax.Decls {
			function, isFunction := declaration.(*ast.FuncDecl)
			if isFunction && function.Recv == nil && strings.Contains(function.Name.Name, "Annotat") {
				text += fmt.Sprintf("func %s(...interface{}) int64 { return 0 }\n", function.Name.Name)
			}
		}
	}
	return text
}
