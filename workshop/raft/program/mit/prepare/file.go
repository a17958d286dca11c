package main

// Reading a Go file, and editing it so that every line keeps its number.

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

type file struct {
	path, text string
	syntax     *ast.File
	isTester   bool
	edits      []edit
}

// An edit replaces the text between two byte offsets.
type edit struct {
	from, to int
	text     string
}

var positions = token.NewFileSet()

// parseFolder reads the files that go build would.
func parseFolder(folder string) (files []*file) {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		name := filepath.Join(folder, entry.Name())
		isBuilt, _ := build.Default.MatchFile(folder, entry.Name())
		if !isBuilt || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}

		text, err := os.ReadFile(name)
		if err != nil {
			refuse("%v", err)
		}
		syntax, err := parser.ParseFile(positions, name, text, 0)
		if err != nil {
			refuse("the Raft does not compile: %v", err)
		}

		f := &file{path: name, text: string(text), syntax: syntax}
		f.isTester = isTester(f)
		files = append(files, f)
	}
	return files
}

func (f *file) declares(name string) bool {
	return f.syntax.Scope.Lookup(name) != nil
}

// declaresMake reports whether the file has a function like Make(peers, me, persister, applyCh).
func (f *file) declaresMake() bool {
	if !f.declares("Make") {
		return false

	}
	function, ok := f.syntax.Scope.Lookup("Make").Decl.(*ast.FuncDecl)
	return ok && function.Type.Params.NumFields() == 4 && function.Type.Results.NumFields() == 1
}

func importPath(spec *ast.ImportSpec) string {
	name, _ := strconv.Unquote(spec.Path.Value)
	return name
}

func (f *file) insert(at token.Pos, text string) {
	f.replace(at, at, text)
}

func (f *file) replace(from, to token.Pos, text string) {
	start := f.syntax.FileStart
	f.edits = append(f.edits, edit{from: int(from - start), to: int(to - start), text: text})
}

// edited returns the text with all edits applied. The line breaks of replaced text are kept.
func (f *file) edited() string {
	slices.SortStableFunc(f.edits, func(a, b edit) int { return a.from - b.from })

	var result strings.Builder
	done := 0
	for _, e := range f.edits {
		lineBreaks := strings.Repeat("\n", strings.Count(f.text[e.from:e.to], "\n"))
		result.WriteString(f.text[done:e.from] + e.text + lineBreaks)
		done = e.to
	}
	return result.String() + f.text[done:]
}
