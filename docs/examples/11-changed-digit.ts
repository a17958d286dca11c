import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { openJournal } from "#10-the-system"

const folder = mkdtempSync(join(tmpdir(), "raft-"))
const options = { file: join(folder, "n2.journal"), id: "n2", voters: ["n1", "n2", "n3"] }

const journal = openJournal(options)
journal.save(journal.node, { ...journal.node, currentTerm: 1, votedFor: "n1" })
journal.close()
console.log("saved a vote for n1")

writeFileSync(options.file, readFileSync(options.file, "utf8").replace('"n1"', '"n3"')) // one bit differs

const reopened = openJournal(options)
console.log("restored a vote for", reopened.node.votedFor)
reopened.close()
rmSync(folder, { recursive: true })
