package main

// What is added to the copy of a Raft: calls to adapter/hooks.

import (
	"fmt"
	"go/ast"
	"go/token"
	"path"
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

// addHooks adds the calls to a file. It returns the places where a goroutine can be held back, such as "raft.go:88".
func addHooks(f *file, name string) (holdPoints []string) {
	place := func(node ast.Node) string { return fmt.Sprintf("%s:%d", name, positions.Position(node.Pos()).Line) }
	beforeEach := func(statements []ast.Stmt) {
		for _, statement := range statements {
			hook := hookBefore(statement)
			if hook != "" {
				f.insert(statement.Pos(), fmt.Sprintf("_workshop.%s(%q); ", hook, place(statement)))
				holdPoints = append(holdPoints, place(statement))
			}
		}
	}

	ast.Inspect(f.syntax, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			return !isLock(node.Name) // for a method that wraps a lock, the line of its call says more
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
	redirectImports(f)
	initBody := fmt.Sprintf("_workshop.Declare(%s)%s", formatVariables(f), formatRandomSetup(f))
	f.insert(f.syntax.FileEnd, fmt.Sprintf("\nfunc init() { %s }\n", initBody))
	return holdPoints
}

func isLock(method *ast.Ident) bool {
	return strings.EqualFold(method.Name, "Lock") || strings.EqualFold(method.Name, "RLock")
}

// hookBefore returns the name of the hook for a statement that takes a lock or may send on a channel, or "".
func hookBefore(statement ast.Stmt) string {
	switch statement := statement.(type) {
	case *ast.SendStmt:
		return "Reach"
	case *ast.SelectStmt:
		for _, clause := range statement.Body.List {
			if _, isSend := clause.(*ast.CommClause).Comm.(*ast.SendStmt); isSend {
				return "Reach"
			}
		}
	case *ast.ExprStmt:
		if call, ok := statement.X.(*ast.CallExpr); ok {
			if method, ok := call.Fun.(*ast.SelectorExpr); ok && isLock(method.Sel) {
				return "ReachLock"
			}
		}
	}
	return ""
}

// formatVariables lists the addresses of a file's package-level variables, as Go source.
func formatVariables(f *file) (list string) {
	for _, declaration := range f.syntax.Decls {
		if group, ok := declaration.(*ast.GenDecl); ok && group.Tok == token.VAR {
			for _, name := range namesDeclaredBy(group) {
				list += "&" + name + ", "
			}
		}
	}
	return list
}

func redirectImports(f *file) {
	for _, spec := range f.syntax.Imports {
		ours := replacement(importPath(spec))
		if ours != "" {
			f.replace(spec.Path.Pos(), spec.Path.End(), strconv.Quote(ours))
		}
	}
}

// formatRandomSetup returns Go source that makes crypto/rand repeatable, or "" if the file does not import that.
func formatRandomSetup(f *file) (statements string) {
	for _, spec := range f.syntax.Imports {
		if importPath(spec) == "crypto/rand" {
			statements += fmt.Sprintf("; %s.Reader = _workshop.RandomBytes{}", importName(spec))
		}
	}
	return statements
}

func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}

	folder := path.Base(importPath(spec))
	if folder == "tester1" { // this package of the course is not named after its folder
		return "tester"
	}
	return folder
}
