/** Makes a folder that is laid out like a year of MIT's course, with a Raft of ours in it. All the code is our own. */

import { readFileSync } from "node:fs"
import { basename, join } from "node:path"
import { filesIn, readFiles, writeFiles } from "../../../../lib/files.ts"
import { root } from "../../../../lib/root.ts"
import { messageOf } from "../../../../lib/text/style.ts"
import { findGo } from "../../../../raft/program/mit/go.ts"
import { applyEdits } from "../../../../suite/mutants.ts"
import { makeFolder } from "../../../helpers/folder.ts"
import type { Edit } from "../adapters.ts"

export type Year = 2021 | 2023 | 2026

/** Whether a Go is installed that `--mit` can use. If not, warns that the tests are skipped. */
export function hasCurrentGo(): boolean {
  try {
    findGo()
    return true
  } catch (error) {
    console.warn(`skipped: ${messageOf(error)}`)
    return false
  }
}

const read = (path: string): string => readFileSync(join(root, path), "utf8")

const applyMsg = `type ApplyMsg struct {
  CommandValid, SnapshotValid bool
  Command interface{}
  Snapshot []byte
  CommandIndex, SnapshotIndex, SnapshotTerm int
}`

const persister = `type Persister struct{ state, snapshot []byte }
func (p *Persister) ReadRaftState() []byte { return p.state }
func (p *Persister) ReadSnapshot() []byte { return p.snapshot }
func (p *Persister) Save(state, snapshot []byte) { p.state, p.snapshot = state, snapshot }`

/** Like the course's tester, this is in the Raft's package, and cannot be built without things that are not here. */
const tester = (body: string): string => `package raft
import ("testing"; "course/labrpc"; "example.com/checker")
const usedByTheRaft = 50
type config struct { t *testing.T; net *labrpc.Network; checker checker.Model }
func (cfg *config) apply(rf *Raft) { ${body} }`

const condInstall = (result: boolean): string =>
  `func (rf *Raft) CondInstallSnapshot(int, int, []byte) bool { return ${String(result)} }`

/** What differs between the years, besides names. The key is a path below the Raft's folder. */
const context: Readonly<Record<Year, Readonly<Record<string, string>>>> = {
  2021: {
    "config.go": tester("rf.CondInstallSnapshot(0, 0, nil)"),
    "persister.go": `package raft\n${persister}`,
    "more.go": `package raft\n${applyMsg}\n${condInstall(true)}`,
  },
  2023: {
    "config.go": tester(""),
    "persister.go": `package raft\n${persister}`,
    "more.go": `package raft\n${applyMsg}\n${condInstall(false)} // left over, and no longer called`,
  },
  2026: {
    "test.go": tester(""),
    "server.go": `package raft\nimport "course/tester1"\ntype rfsrv struct{ client *tester.Client }`,
    "config.go": `package raft
import ("course/raftapi"; "course/tester1")
type ApplyMsg = raftapi.ApplyMsg
type Persister = tester.Persister
func init() { tester.Annotate("the author's own config.go") }`,
    "../raftapi/raftapi.go": `package raftapi\n${applyMsg}`,
    "../tester1/persister.go": `package tester\n${persister}`,
    "../tester1/annotation.go": `package tester\nimport "example.com/checker"\nfunc Annotate(text string) { checker.Add(text) }`,
  },
}

/** Our solution, with commands of any type, and without project 6's service. */
function solution(): readonly (readonly [string, string])[] {
  const paths = [...filesIn("solutions/go"), "workshop/languages/go/types.go"]

  return paths.map((path) => {
    const source = read(path)
      .replace("package main", "package raft")
      .replace("type JSON = json.RawMessage", "type JSON = interface{}")
      .replace(/import "sort"\n([^]*)type Waiting struct[^]*/, "$1")

    return [basename(path), source]
  })
}

/** The names and versions that differ between the years. */
const conventions = {
  2021: { module: "6.824", goVersion: "1.15", raftFolder: "raft", saveMethod: "SaveStateAndSnapshot" },
  2023: { module: "6.5840", goVersion: "1.15", raftFolder: "raft", saveMethod: "Save" },
  2026: { module: "6.5840", goVersion: "1.22", raftFolder: "raft1", saveMethod: "Save" },
}

/** The word "course" in an import path or in go.mod. */
const modulePlaceholder = /\bcourse(?=\/|\ngo )/g

/** @returns the Raft's folder, which is removed when the test ends */
export function makeCourse(year: Year, ...edits: readonly Edit[]): string {
  const { module, goVersion, raftFolder, saveMethod } = conventions[year]

  const files = new Map([...solution(), ...Object.entries(context[year])])
  files.set("raft.go", read("workshop/tests/raft/program/mit/raft.go").replace("Sleep(50 *", "Sleep(usedByTheRaft *"))
  files.set("../go.mod", `module course\ngo ${goVersion}\nrequire example.com/checker v1.0.0\n`)

  for (const [file, find, replace] of edits) {
    files.set(file, applyEdits(files.get(file) ?? "", [{ find, replace }], file))
  }

  const folder = join(makeFolder(), "my labs", raftFolder)
  for (const [path, template] of files) {
    const text = template.replace(modulePlaceholder, module).replaceAll("Save(", `${saveMethod}(`)
    writeFiles(folder, [[path, text]])
  }

  return folder
}

/** Replaces whole words in all of a Raft's files. */
export function renameWords(folder: string, names: Readonly<Record<string, string>>): void {
  for (const [path, bytes] of readFiles(filesIn(".", folder), folder)) {
    const renamed = String(bytes).replace(/\w+/g, (word) => names[word] ?? word)
    writeFiles(folder, [[path, renamed]])
  }
}
