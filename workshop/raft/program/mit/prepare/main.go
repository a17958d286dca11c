// Command prepare copies a Raft, and the packages of its module that it imports, to where the adapter is built.
//
//	prepare FOLDER WORK
//
// It writes WORK/lab, WORK/go.work, and two files named raft.go below WORK/adapter that tell the adapter about the
// Raft. If it cannot, it prints one line for the Raft's author and exits with code 3.
package main

import (
	"fmt"
	"go/version"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// A module is the Go module that the Raft is in, and the copy that is being made of it.
type module struct {
	name              string
	folder            string
	destination       string // the folder of the copy
	raftFolder        string
	copied            map[string]bool // folders
	needsOtherModules bool            // whether a package from another module is imported
	holdPoints        []string        // the lines at which a goroutine can be held back, such as "raft.go:88"
}

// refusalExitCode tells ../index.ts that what was printed is for the Raft's author.
const refusalExitCode = 3

const hooksTemplate = `package hooks
const RaftPackage, RaftModule = %q, %q
`

const adapterTemplate = `package main

import lab %q

var makeRaft any = lab.Make
var holdPoints = %#v

const serviceAsksBeforeInstalling, serviceIgnoresOldCommands = %t, %t
`

func main() {
	folder := os.Args[1]
	work := os.Args[2]

	files := parseFolder(folder)
	if !slices.ContainsFunc(files, (*file).declaresMake) {
		refuse("expected the folder of a Raft with func Make(peers, me, persister, applyCh)%s", suggestFolder(folder))
	}

	m := findModule(folder, filepath.Join(work, "lab"))
	m.copyPackage(folder)
	m.writeGoMod()

	inModule, _ := filepath.Rel(m.folder, folder)
	raftPackage := path.Join(m.name, filepath.ToSlash(inModule))
	hooksSource := fmt.Sprintf(hooksTemplate, raftPackage, m.name)
	write(filepath.Join(work, "adapter", "hooks", "raft.go"), hooksSource)

	asksBeforeInstalling, ignoresOldCommands := testerBehavior(files)
	adapterSource := fmt.Sprintf(adapterTemplate, raftPackage, m.holdPoints, asksBeforeInstalling, ignoresOldCommands)
	write(filepath.Join(work, "adapter", "raft.go"), adapterSource)
}

// refuse prints a line for the Raft's author, and exits.
func refuse(format string, args ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", args...)
	os.Exit(refusalExitCode)
}

func suggestFolder(folder string) string {
	for _, below := range []string{"raft1", "raft", "src/raft1", "src/raft"} {
		if _, err := os.Stat(filepath.Join(folder, below, "raft.go")); err == nil {
			return "; try its subfolder " + below
		}
	}
	return ", such as src/raft or src/raft1"
}

func findModule(raftFolder, destination string) *module {
	for folder := raftFolder; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		name := directive(folder, "module")
		if name != "" {
			return &module{
				name:        name,
				folder:      folder,
				destination: destination,
				raftFolder:  raftFolder,
				copied:      map[string]bool{},
			}
		}
	}
	refuse("there is no go.mod in this folder or above it; leave the Raft in the course's src folder")
	return nil
}

// directive returns the value of a line such as "go 1.22" in a folder's go.mod, or "".
func directive(folder, name string) string {
	text, _ := os.ReadFile(filepath.Join(folder, "go.mod"))
	pattern := regexp.MustCompile(`(?m)^` + name + `\s+"?([^\s"]+)`) // the value may be in quotes
	match := pattern.FindSubmatch(text)
	if match == nil {
		return ""
	}
	return string(match[1])
}

// writeGoMod keeps the version of the language, since the meaning of a loop's variable depends on it. It keeps the
// requirements only if they are needed: the course's own are for its tests, and may never have been downloaded.
func (m *module) writeGoMod() {
	language := directive(m.folder, "go")
	if version.Compare("go"+language, "go1.21") < 0 {
		language = "1.21" // the last version in which all iterations share a loop's variable
	}
	if version.IsValid(runtime.Version()) && version.Compare("go"+language, runtime.Version()) > 0 {
		refuse("its go.mod asks for Go %s, but this is %s; install that version", language, runtime.Version())
	}

	// The workspace's version decides how the library behaves. synctest needs the timers of a recent one.
	workspace := slices.MaxFunc([]string{"go1.25", "go" + language}, version.Compare)
	goWork := fmt.Sprintf("go %s\nuse ./adapter\nuse ./lab\n", strings.TrimPrefix(workspace, "go"))
	write(filepath.Join(m.destination, "..", "go.work"), goWork)

	if !m.needsOtherModules {
		write(filepath.Join(m.destination, "go.mod"), fmt.Sprintf("module %q\n\ngo %s\n", m.name, language))
		return
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		text, _ := os.ReadFile(filepath.Join(m.folder, name))
		write(filepath.Join(m.destination, name), string(text))
	}
}

// copyPackage copies a package with hooks and without the course's tester, and likewise the packages that it imports.
func (m *module) copyPackage(folder string) {
	if m.copied[folder] {
		return
	}
	m.copied[folder] = true

	inModule, _ := filepath.Rel(m.folder, folder)
	files := parseFolder(folder)
	if len(files) == 0 {
		refuse("it imports %s, but there are no Go files in %s", path.Join(m.name, filepath.ToSlash(inModule)), folder)
	}

	if filepath.Base(folder) == "tester1" {
		write(filepath.Join(m.destination, inModule, "annotations.go"), emptyAnnotations(files))
		files = slices.DeleteFunc(files, func(f *file) bool { return !f.declares("Persister") })
	}
	removeTester(files)
	copyDataFiles(folder, filepath.Join(m.destination, inModule))

	for _, f := range files {
		// The course's own code runs as it is, so that no goroutine is held back in it.
		isCourseCode := filepath.Base(folder) == "labgob" || filepath.Base(f.path) == "persister.go"
		if !isCourseCode {
			name, _ := filepath.Rel(m.raftFolder, f.path)
			holdPoints := addHooks(f, filepath.ToSlash(name))
			m.holdPoints = append(m.holdPoints, holdPoints...)
		}

		for _, spec := range f.syntax.Imports {
			m.copyImport(importPath(spec))
		}
		write(filepath.Join(m.destination, inModule, filepath.Base(f.path)), f.edited())
	}
}

var dataExtensions = []string{".json", ".yaml", ".yml", ".toml", ".ini", ".conf", ".env"}

// copyDataFiles is for a Raft that reads or embeds its settings.
func copyDataFiles(from, to string) {
	entries, _ := os.ReadDir(from)
	for _, entry := range entries {
		if slices.Contains(dataExtensions, filepath.Ext(entry.Name())) {
			text, _ := os.ReadFile(filepath.Join(from, entry.Name()))
			write(filepath.Join(to, entry.Name()), string(text))
		}
	}
}

func (m *module) copyImport(name string) {
	if replacement(name) != "" {
		return
	}

	if rest, isOwn := strings.CutPrefix(name+"/", m.name+"/"); isOwn {
		m.copyPackage(filepath.Join(m.folder, rest))
		return
	}

	host, _, _ := strings.Cut(name, "/")
	isStandardLibrary := !strings.Contains(host, ".")
	if !isStandardLibrary {
		m.needsOtherModules = true
	}
}

func write(name, text string) {
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		panic(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		panic(err)
	}
}
