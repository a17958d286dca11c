import { existsSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { check, group, holds, matches, refuses, same, type After } from "#suite"
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import type { Journal } from "../../projects/10-the-system/contract.ts"
import { entries, leader, logOf, restarted, server, servers } from "../raft/build.ts"
import { folder } from "./clusters.ts"
import { project } from "./project.ts"
import { WatchedDisk } from "./watched-disk.ts"

/** The path of a journal in a new folder. */
function journalPath(after: After): string {
  return join(folder(after), "data", "n1.journal")
}

function open(file: string, after?: After): Journal {
  const journal = project.openJournal({ file, id: "n1", voters: servers(3) })
  after?.(() => {
    journal.close()
  })
  return journal
}

/** The node the next process would read from the file. */
function nodeIn(file: string): RaftNode {
  const journal = open(file)
  journal.close()
  return journal.node
}

/** What a restart must give. A follower's nextIndex and matchIndex may have any value. */
function afterRestart(node: RaftNode): object {
  const { nextIndex: _next, matchIndex: _match, ...rest } = restarted(node)
  return rest
}

/** Successive states of one server. */
const states: readonly RaftNode[] = [
  server("n1"),
  server("n1", { currentTerm: 1, votedFor: "n2" }),
  server("n1", { currentTerm: 1, votedFor: "n2", log: logOf(1) }),
  server("n1", { currentTerm: 1, votedFor: "n2", log: logOf(1, 1, 1) }),
  server("n1", { currentTerm: 2, log: logOf(1, 1, 1) }),
  server("n1", { currentTerm: 2, votedFor: "n3", log: logOf(1, 2) }),
  leader("n1", { currentTerm: 3, log: logOf(1, 2, 3), commitIndex: 2, lastApplied: 2 }),
  server("n1", { currentTerm: 5, log: logOf(4, 4, 4, 4, 5) }),
]

/** Saves the states up to `until` with one journal, and calls `then` after each. */
function saveAll(journal: Journal, then: (node: RaftNode, i: number) => void, until = states.length): void {
  for (const [i, after] of states.slice(1, until).entries()) {
    const before = states[i]
    if (before) journal.save(before, after)
    then(after, i + 1)
  }
}

const describeSaves = (i: number) => (i === 1 ? "1 state saved" : `${i} states saved, one after another`)

group("10c", "The journal", () => {
  check("10c.1", [21], "without a file, the server starts fresh; the file and folder are created", ({ after }) => {
    const file = journalPath(after)
    matches(open(file, after).node, afterRestart(server("n1")), "the node when there is no file")
    holds(existsSync(file), "a missing journal is opened", "the file exists", "it does not")
  })

  check("10c.2", [22], "the next process finds what was saved", ({ after }) => {
    const file = journalPath(after)
    const journal = open(file, after)
    saveAll(journal, (node, i) => {
      // A killed process does not close its journal.
      matches(nodeIn(file), afterRestart(node), `${describeSaves(i)}; reopened without closing: the node`)
    })
  })

  check("10c.3", [22], "saving still works after a journal is reopened", ({ after }) => {
    const file = journalPath(after)
    for (const [i, next] of states.slice(1).entries()) {
      const journal = open(file)
      journal.save(states[i] ?? next, next)
      journal.close()
      matches(nodeIn(file), afterRestart(next), `${describeSaves(i + 1)}, each by a separate process: the node`)
    }
  })

  check("10c.4", [22], "only persistent state is restored", ({ after }) => {
    const file = journalPath(after)
    const led = leader("n1", { currentTerm: 3, log: logOf(1, 2, 3), commitIndex: 3, lastApplied: 3 })
    open(file, after).save(server("n1"), led)
    matches(nodeIn(file), afterRestart(led), "a leader that has applied 3 entries is saved: the restored node")
  })

  check("10c.5", [22], "commands of any type and content are restored", ({ after }) => {
    const file = journalPath(after)
    const texts = ["", "\n", "\r\n{}", "\u0000\u00ff", "äöü ☃"]
    const commands = [...texts, null, 0, -1.5, true, [], [[{}]], { "": { a: [null] } }]
    const log = { base: { index: 0, term: 0 }, entries: commands.map((command) => ({ term: 1, command })) }
    const node = server("n1", { currentTerm: 1, votedFor: "n1", log })
    open(file, after).save(server("n1"), node)
    matches(nodeIn(file), afterRestart(node), "entries with many kinds of commands: the restored node")
  })

  check("10c.6", [23], "a save writes only what is new", ({ after }) => {
    const file = journalPath(after)
    const journal = open(file, after)
    const log = logOf(...new Array<number>(5_000).fill(1))
    const long = server("n1", { currentTerm: 1, votedFor: "n1", log })
    journal.save(server("n1"), long)
    const size = statSync(file).size
    const longer = { ...long, log: { ...long.log, entries: [...long.log.entries, ...entries(5_001, [1])] } }
    journal.save(long, longer)
    const grown = statSync(file).size - size
    const little = "the file grows by less than 500 bytes"
    holds(grown < 500, "5,000 entries are saved, then one more", little, `by ${grown}`)
    journal.save(longer, { ...longer, currentTerm: 2, votedFor: null })
    const total = statSync(file).size - size
    holds(total < 1_000, "then a new term is saved", "the file grows only slightly", `by ${total} bytes`)
    same(nodeIn(file).log.entries.length, 5_001, "the number of restored entries")
  })

  check(
    "10c.7",
    [24],
    "after a crash during a save, the old or new node is restored",
    { timeFactor: 8 },
    ({ after }) => {
      const file = journalPath(after)
      for (const [i, next] of states.slice(1).entries()) {
        const before = states[i] ?? next
        rmSync(file, { force: true })
        const journal = open(file)
        saveAll(journal, () => undefined, i + 1)
        const start = existsSync(file) ? statSync(file).size : 0
        journal.save(before, next)
        journal.close()
        const whole = readFileSync(file)
        for (let size = start; size < whole.length; size++) {
          writeFileSync(file, whole.subarray(0, size))
          const scenario = `${describeSaves(i + 1)}; ${size - start} of the last save's ${whole.length - start} bytes are on disk`
          const node = nodeIn(file)
          const both = [restarted(before), restarted(next)].map((each) =>
            JSON.stringify([each.currentTerm, each.votedFor, each.log]),
          )
          const got = JSON.stringify([node.currentTerm, node.votedFor, node.log])
          holds(both.includes(got), scenario, "the old or the new state", got)
        }
      }
    },
  )

  check("10c.8", [24], "saves made after a torn line are restored", ({ after }) => {
    const file = journalPath(after)
    const journal = open(file)
    saveAll(journal, () => undefined, 4)
    journal.close()
    truncateSync(file, statSync(file).size - 3)
    const reopened = open(file)
    const next = server("n1", { ...restarted(reopened.node), currentTerm: 9, votedFor: "n3", log: logOf(1, 9) })
    reopened.save(reopened.node, next)
    reopened.close()
    matches(nodeIn(file), afterRestart(next), "the node after a truncated file is opened, saved to and reopened")
  })

  check("10c.9", [25], "damage before the end of the file is an error; the file is left unchanged", ({ after }) => {
    const file = journalPath(after)
    const journal = open(file)
    saveAll(journal, () => undefined)
    journal.close()
    const damaged = Buffer.from(readFileSync(file))
    damaged.fill("#", 0, 12)
    writeFileSync(file, damaged)
    refuses(() => open(file), "Error", [file], "the first 12 bytes of a journal are overwritten")
    same(readFileSync(file).equals(damaged), true, "whether the file is unchanged")
  })

  check("10c.11", [48], "a new journal's name is synced to disk, not only its contents", ({ after }) => {
    const disk = WatchedDisk.watch(after)
    const file = journalPath(after)
    open(file, after).save(server("n1"), server("n1", { currentTerm: 1 }))
    const isSynced = disk.synced.has(dirname(file)) || process.platform === "win32" // Windows cannot sync a folder
    holds(isSynced, "a new journal is opened, and saves a term", "its folder is synced", "it is not")
  })

  check("10c.10", [22], "when `save` returns, everything is synced to disk", ({ after }) => {
    const disk = WatchedDisk.watch(after)
    const journal = open(journalPath(after), after)
    for (const [i, next] of states.slice(1).entries()) {
      const before = disk.syncs
      journal.save(states[i] ?? next, next)
      const expected = "fdatasync, fsync, or a file that syncs each write"
      holds(disk.syncs > before, `save number ${i + 1}`, expected, "none")
    }
  })
})
