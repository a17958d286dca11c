package main

// What is added to the copy of a Raft: calls to adapter/hooks.

import (
	"fmt"
	"go/ast"
	"go/token"
	"path"
	"slices"
	"strconv"
	"strings"
)

const hooks = "workshop.local/adapter/hooks"

// replacement returns the package of ours that takes the place of an imported one, or "".
func replacement(name string) string {
	if name == "sync" || path.Base(name) == "labrpc" {
		return hooks + "/" + path.Base(name)
	}
	return ""
}

// addHooks returns the places at which a goroutine can be held back, such as "raft.go:88".
func addHooks(f *file, name string) (holdPoints []string) {
	place := func(node ast.Node) string { return fmt.Sprintf("%s:%d", name, positions.Position(node.Pos()).Line) }
	beforeEach := func(statements []ast.Stmt) {
		for _, statement := range statements {
			if locksOrSends(statement) {
				f.insert(statement.Pos(), fmt.Sprintf("_workshop.Reach(%q); ", place(statement)))
				holdPoints = append(holdPoints, place(statement))
			}
		}
	}
	ast.Inspect(f.syntax, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.BlockStmt:
			beforeEach(node.List)
		case *ast.CaseClause:
			beforeEach(node.Body)
		case *ast.CommClause:
			beforeEach(node.Body)
		case *ast.ForStmt:
			if node.Post == nil {
				f.insert(node.Body.Lbrace+1, fmt.Sprintf("_workshop.Loop(%q);", place(node)))
			}
		}
		return true
	})
	f.insert(f.syntax.Name.End(), fmt.Sprintf("; import _workshop %q", hooks))
	f.insert(f.syntax.FileEnd, fmt.Sprintf("\nfunc init() { _workshop.Declare(%s)%s }\n", variables(f), redirectImports(f)))
	return holdPoints
}

func locksOrSends(statement ast.Stmt) bool {
	switch statement := statement.(type) {
	case *ast.SendStmt:
		return true
	case *ast.SelectStmt:
		return slices.ContainsFunc(statement.Body.List, func(c ast.Stmt) bool { return locksOrSends(c.(*ast.CommClause).Comm) })
	case *ast.ExprStmt:
		if call, ok := statement.X.(*ast.CallExpr); ok {
			method, ok := call.Fun.(*ast.SelectorExpr)
			return ok && (strings.EqualFold(method.Sel.Name, "Lock") || strings.EqualFold(method.Sel.Name, "RLock"))
		}
	}
	return false
}

// variables lists the addresses of a file's package-level variables, as Go source.
func variables(f *file) (list string) {
	for _, declaration := range f.syntax.Decls {
		if group, ok := declaration.(*ast.GenDecl); ok && group.Tok == token.VAR {
			for _, name := range namesDeclaredBy(group) {
				list += "&" + name + ", "
			}
		}
	}
	return list
}

// redirectImports returns the statements that must also run when the program starts.
func redirectImports(f *file) (statements string) {
	for _, spec := range f.syntax.Imports {
		if ours := replacement(importPath(spec)); ours != "" {
			f.replace(spec.Path.Pos(), spec.Path.End(), strconv.Quote(ours))
		} else if importPath(spec) == "crypto/rand" {
			statements += fmt.Sprintf("; %s.Reader = _workshop.RandomBytes{}", importName(spec))
		}
	}
	return statements
}

func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	if name := path.Base(importPath(spec)); name != "tester1" {
		return name
	}
	return "tester"
}
