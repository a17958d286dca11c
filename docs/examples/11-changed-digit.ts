import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { openJournal } from "#10-the-system"
import { openFolder } from "../../projects/10-the-system/given/open-folder.ts"

const where = mkdtempSync(join(tmpdir(), "raft-"))
const file = join(where, "n2.journal")
const open = () => openJournal({ folder: openFolder(where), where, id: "n2", voters: ["n1", "n2", "n3"] })

const journal = open()
journal.save(journal.node, { ...journal.node, currentTerm: 1, votedFor: "n1" })
journal.close()
console.log("saved a vote for n1")

writeFileSync(file, readFileSync(file, "utf8").replace('"n1"', '"n3"')) // one bit differs

const reopened = open()
console.log("restored a vote for", reopened.node.votedFor)
reopened.close()
rmSync(where, { recursive: true })
