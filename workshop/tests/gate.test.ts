import { expect, test } from "vitest"
import type { ServerId } from "../../projects/03-planning/contract.ts"
import { Gate, type Stamped } from "../../projects/11-the-rest-of-raft/given/gate.ts"
import { newIdentity } from "../../projects/11-the-rest-of-raft/given/identity.ts"
import { serverNames } from "../raft/cluster/local-cluster.ts"

/** Which servers of project 11 admit each other. These histories would take too long, or too much luck, with real processes. */

/** A gate with just enough of a server around it. Packets arrive at once, at the server that it last talked to. */
class Host {
  readonly id: ServerId
  readonly gate: Gate
  readonly lines: string[] = []
  voters: readonly ServerId[]
  followers: readonly ServerId[] = []
  /** The length of its log. Every entry is from term 1, and committed. */
  entries = 0
  #other: Host | undefined
  #heard = 0

  constructor(id: ServerId, folder: string, voters: readonly ServerId[] = serverNames(3)) {
    this.id = id
    this.voters = voters
    this.gate = new Gate({
      identity: newIdentity(id, folder, 0, voters),
      save: () => undefined,
      servers: serverNames(5),
      node: () => ({
        log: { base: { index: this.entries, term: this.#lastTerm }, entries: [] },
        commitIndex: this.entries,
        voters: this.voters,
        oldVoters: [],
        role: this.followers.length > 0 ? "leader" : "follower",
        nextIndex: Object.fromEntries(this.followers.map((follower) => [follower, 1])),
      }),
      send: (packet) => {
        if (this.#other?.id === packet.to) this.#other.#receive(packet)
      },
      log: (line) => this.lines.push(line),
    })
  }

  /** Whether Raft on `other` gets this server's request for a vote, once the two have had a chance to introduce themselves. */
  reaches(other: Host): boolean {
    this.#other = other
    other.#other = this
    other.#heard = 0
    for (const host of [this, other, this]) host.gate.greet()
    const last = { lastLogIndex: this.entries, lastLogTerm: this.#lastTerm }
    this.gate.send({ type: "RequestVote", from: this.id, to: other.id, term: 2, ...last })
    return other.#heard > 0
  }

  /** As the leader, adds a server with a new folder, which has received one entry so far. */
  adds(id: ServerId, folder: string): Host {
    const host = new Host(id, folder, [])
    const voters = this.voters.filter((voter) => voter !== id)
    this.voters = voters
    this.followers = [id]
    expect(this.reaches(host)).toBe(true)
    host.entries = 1
    this.voters = [...voters, id]
    return host
  }

  get #lastTerm(): number {
    return Math.min(this.entries, 1)
  }

  #receive(packet: Stamped): void {
    if (this.gate.receive(packet)) this.#heard++
  }
}

/** Three voters with one entry. n1 knows the others, which have never met. */
function founded(name: string): readonly [Host, Host, Host] {
  const host = (id: ServerId): Host => new Host(id, `${name}-${id}`)
  const [n1, n2, n3] = [host("n1"), host("n2"), host("n3")]
  for (const other of [n2, n3]) expect(n1.reaches(other)).toBe(true)
  for (const each of [n1, n2, n3]) each.entries = 1
  return [n1, n2, n3]
}

test("a server of the same cluster is admitted although the two have never met, but none of another", () => {
  const [, n2, n3] = founded("real")
  const [, , trial] = founded("trial")
  expect([trial.reaches(n2), n2.reaches(trial), n3.reaches(n2)]).toEqual([false, false, true])
})

test("two clusters are not taken for one after a joining server has heard from both", () => {
  const [n1, n2] = founded("real")
  const [, , trial] = founded("trial")
  const n4 = new Host("n4", "real-n4", [])
  expect([trial.reaches(n4), n1.reaches(n4)]).toEqual([false, false])
  n1.followers = ["n4"]
  expect(n1.reaches(n4)).toBe(true)
  n4.entries = 1
  expect([n4.reaches(n2), trial.reaches(n4), trial.reaches(n2)]).toEqual([true, false, false])
})

test("a server that was away while all the others were replaced twice is admitted", () => {
  const [n1, , n3] = founded("real")
  expect(n3.reaches(n1.adds("n4", "second").adds("n5", "third"))).toBe(true)
})

test("a folder that has been replaced is ignored, also by a server that joined later", () => {
  const [n1, , old] = founded("real")
  const [n3, n2] = [n1.adds("n3", "later-n3"), n1.adds("n2", "later-n2")]
  expect([old.reaches(n1), old.reaches(n2), n3.reaches(n2)]).toEqual([false, false, true])
  expect(old.lines).toEqual([expect.stringContaining("n3 has had a newer folder")])
})

test("a server that is added again neither votes for a log without its removal, nor stands with one", () => {
  const [n1, n2] = founded("real")
  n1.entries = 50
  const n3 = n1.adds("n3", "later")
  expect([n2.reaches(n3), n3.gate.isCatchingUp]).toEqual([false, true])
  n2.entries = n3.entries = 50
  expect([n2.reaches(n3), n3.gate.isCatchingUp]).toEqual([true, false])
})

test("an empty folder does not take the place of the real one at a server that knows no voters yet", () => {
  const [n1, , n3] = founded("real")
  const n4 = n1.adds("n4", "real-n4")
  expect([new Host("n3", "empty").reaches(n4), n3.reaches(n4)]).toEqual([false, true])
})

test("a first voter with another list of voters stops", () => {
  const n1 = new Host("n1", "real-n1")
  n1.entries = 1
  expect(() => new Host("n2", "real-n2", ["n2"]).reaches(n1)).toThrow("the cluster of n1 began with n1,n2,n3")
})

test("a voter that is missing from the cluster file is reported once", () => {
  const [n1, n2] = founded("real")
  n2.voters = ["n1", "n2", "n6"]
  n1.reaches(n2)
  n1.reaches(n2)
  expect(n2.lines).toEqual([expect.stringContaining("n6 is a voter, but was not in the cluster file")])
})
