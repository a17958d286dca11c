// Command prepare copies a Raft, and the packages of its module that it imports, to where the adapter is built.
//
//	prepare FOLDER WORK
//
// It writes WORK/lab, WORK/go.work, and two files raft.go in WORK/adapter that tell the adapter about the Raft. If it cannot, it prints one line for
// the Raft's author and exits with code 3.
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
	name, folder, copy string
	raft               string          // the Raft's folder
	copied             map[string]bool // folders
	needsOthers        bool            // whether a package from another module is imported
	holdPoints         []string
}

func main() {
	folder, work := os.Args[1], os.Args[2]
	files := parseFolder(folder)
	if !slices.ContainsFunc(files, (*file).declaresMake) {
		refuse("expected the folder of a Raft with func Make(peers, me, persister, applyCh)%s", suggestion(folder))
	}
	m := findModule(folder, filepath.Join(work, "lab"))
	m.copyPackage(folder)
	m.writeGoMod()
	inModule, _ := filepath.Rel(m.folder, folder)
	asksFirst, ignoresOld := habitsOfTester(files)
	raftPackage := path.Join(m.name, filepath.ToSlash(inModule))
	write(filepath.Join(work, "adapter", "hooks", "raft.go"), fmt.Sprintf("package hooks\nconst RaftPackage, RaftModule = %q, %q\n", raftPackage, m.name))
	write(filepath.Join(work, "adapter", "raft.go"), fmt.Sprintf(`package main

import lab %q

var makeRaft any = lab.Make
var holdPoints = %#v

const serviceAsksBeforeInstalling, serviceIgnoresOldCommands = %t, %t
`, raftPackage, m.holdPoints, asksFirst, ignoresOld))
}

func refuse(format string, args ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", args...)
	os.Exit(3)
}

func suggestion(folder string) string {
	for _, below := range []string{"raft1", "raft", "src/raft1", "src/raft"} {
		if _, err := os.Stat(filepath.Join(folder, below, "raft.go")); err == nil {
			return "; try its subfolder " + below
		}
	}
	return ", such as src/raft or src/raft1"
}

func findModule(raft, copy string) *module {
	for folder := raft; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if name := directive(folder, "module"); name != "" {
			return &module{name: name, folder: folder, copy: copy, raft: raft, copied: map[string]bool{}}
		}
	}
	refuse("there is no go.mod in this folder or above it; leave the Raft in the course's src folder")
	return nil
}

// directive returns the value of a line such as "go 1.22" in a folder's go.mod, or "".
func directive(folder, name string) string {
	text, _ := os.ReadFile(filepath.Join(folder, "go.mod"))
	if match := regexp.MustCompile(`(?m)^` + name + `\s+"?([^\s"]+)`).FindSubmatch(text); match != nil {
		return string(match[1])
	}
	return ""
}

// writeGoMod keeps the version of the language, since the meaning of a loop's variable depends on it. It keeps the
// requirements only if they are needed: the course's own are for its tests, and may never have been downloaded.
func (m *module) writeGoMod() {
	language := directive(m.folder, "go")
	if version.Compare("go"+language, "go1.21") < 0 {
		language = "1.21" // the last with the old meaning
	}
	if version.IsValid(runtime.Version()) && version.Compare("go"+language, runtime.Version()) > 0 {
		refuse("its go.mod asks for Go %s, but this is %s; install that version", language, runtime.Version())
	}
	// The workspace's version decides how the library behaves. synctest needs the timers of a recent one.
	workspace := slices.MaxFunc([]string{"go1.25", "go" + language}, version.Compare)
	write(filepath.Join(m.copy, "..", "go.work"), fmt.Sprintf("go %s\nuse ./adapter\nuse ./lab\n", workspace[2:]))
	if !m.needsOthers {
		write(filepath.Join(m.copy, "go.mod"), fmt.Sprintf("module %q\n\ngo %s\n", m.name, language))
		return
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		text, _ := os.ReadFile(filepath.Join(m.folder, name))
		write(filepath.Join(m.copy, name), string(text))
	}
}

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
		write(filepath.Join(m.copy, inModule, "annotations.go"), emptyAnnotations(files))
		files = slices.DeleteFunc(files, func(f *file) bool { return !f.declares("Persister") })
	}
	removeTester(files)
	copyDataFiles(folder, filepath.Join(m.copy, inModule))
	for _, f := range files {
		// The course's own code runs as it is, so that no goroutine is held back in it.
		if filepath.Base(folder) != "labgob" && filepath.Base(f.path) != "persister.go" {
			name, _ := filepath.Rel(m.raft, f.path)
			m.holdPoints = append(m.holdPoints, addHooks(f, filepath.ToSlash(name))...)
		}
		for _, spec := range f.syntax.Imports {
			m.copyImport(importPath(spec))
		}
		write(filepath.Join(m.copy, inModule, filepath.Base(f.path)), f.edited())
	}
}

// copyDataFiles is for a Raft that reads or embeds its settings.
func copyDataFiles(from, to string) {
	entries, _ := os.ReadDir(from)
	for _, entry := range entries {
		if slices.Contains([]string{".json", ".yaml", ".yml", ".toml", ".ini", ".conf", ".env"}, filepath.Ext(entry.Name())) {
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
	} else if host, _, _ := strings.Cut(name, "/"); strings.Contains(host, ".") {
		m.needsOthers = true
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
