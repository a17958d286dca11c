/**
 * Tests the interleavings of two activities of a leader. An *activity* is something that a leader does in several
 * phases, such as a change of the voters or sending a snapshot. A test lets one activity begin and end between any two
 * phases of another, while a model compares every step with the spec. Random walks (`./walk.ts`) reach
 * most of these orders too rarely.
 */
import { show } from "#suite"
import type { Index, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Chapter, FullMessage } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { successReply, logOf, refusalReply, sent, servers } from "../../../support/raft/build.ts"
import { lastIndex } from "../../../support/reference.ts"
import { maxChunk } from "../clusters/machines.ts"
import { project, stepWith } from "../project.ts"
import { savedStateWith } from "../clusters/initial-states.ts"
import { RandomWalk } from "./walk.ts"
import type { ObservedStep } from "../configurations.ts"

/**
 * Simulates n1's followers. A follower replies only when the test calls a method, and only to a message that n1 has
 * sent.
 */
class Followers {
  readonly #walk: RandomWalk
  /** How much of n1's log each server has. */
  readonly #logLengths = new Map<ServerId, Index>(["n2", "n4"].map((id) => [id, 2]))
  /** For each server, the last AppendEntries or snapshot chunk that it was sent, until it has replied. */
  readonly #unanswered = new Map<ServerId, FullMessage>()
  /** For each server, the last Confirm that it was sent. */
  readonly #confirms = new Map<ServerId, FullMessage>()

  constructor(walk: RandomWalk) {
    this.#walk = walk
  }

  observe({ effects }: ObservedStep): void {
    for (const message of sent(effects)) {
      if (message.type === "Confirm") this.#confirms.set(message.to, message)
      if (message.type === "AppendEntries" || message.type === "InstallSnapshot") {
        this.#unanswered.set(message.to, message)
      }
    }
  }

  confirm(...ids: readonly ServerId[]): void {
    for (const id of ids) {
      const message = this.#confirms.get(id)
      if (message?.type !== "Confirm") continue
      this.#walk.handle({ type: "ConfirmResponse", from: id, to: "n1", term: message.term, round: message.round })
    }
  }

  /** Lets the given servers reply until they have acknowledged all entries that n1 has now. */
  catchUp(...ids: readonly ServerId[]): void {
    const end = lastIndex(this.#walk.node.log)
    for (const id of ids) this.#replyUntil(id, () => (this.#walk.node.matchIndex[id] ?? 0) >= end)
  }

  /** Lets the server reply until n1 sends it a chunk of the snapshot. */
  askForSnapshot(id: ServerId): void {
    this.#replyUntil(id, () => this.#unanswered.get(id)?.type === "InstallSnapshot")
  }

  reply(from: ServerId): void {
    const message = this.#unanswered.get(from)
    this.#unanswered.delete(from)
    const logLength = this.#logLengths.get(from) ?? 0

    if (message?.type === "AppendEntries") {
      const { term, prevLogIndex, entries } = message
      if (prevLogIndex > logLength) {
        return this.#walk.handle({ ...refusalReply({ from, to: "n1", term }), refusedIndex: prevLogIndex })
      }
      this.#logLengths.set(from, Math.max(logLength, prevLogIndex + entries.length))
      this.#walk.handle(successReply({ from, to: "n1", term, matchIndex: prevLogIndex + entries.length }))
    }

    if (message?.type !== "InstallSnapshot") return
    const { term, lastIncludedIndex, offset, data, done } = message
    if (done) this.#logLengths.set(from, Math.max(logLength, lastIncludedIndex))
    const fields = { lastIncludedIndex, received: offset + data.length, installed: done }
    this.#walk.handle({ type: "InstallSnapshotResponse", from, to: "n1", term, ...fields })
  }

  /**
   * Lets the server reply, with heartbeats in between, until `isDone` returns true. If the leader makes no progress,
   * this gives up without failing, because other tests report that bug.
   */
  #replyUntil(id: ServerId, isDone: () => boolean): void {
    const walk = this.#walk
    const isFollower = (): boolean => walk.node.role === "leader" && id in walk.node.nextIndex
    for (let tries = 0; tries < 30 && isFollower() && !isDone(); tries++) {
      if (this.#unanswered.has(id)) this.reply(id)
      else walk.handle({ type: "heartbeatTimeout" })
    }
  }
}

interface Activity {
  readonly chapters: readonly Chapter[]
  readonly phases: Readonly<Record<string, (walk: RandomWalk, followers: Followers) => void>>
}

const changeTo = (voters: readonly ServerId[]): Activity => ({
  chapters: ["membership"],
  phases: {
    [`a change to ${voters.join(" ")} is requested`]: (walk) => walk.handle({ type: "changeMembership", voters }),
    "n5 catches up": (_, followers) => followers.catchUp("n5"),
    "n2, n4 and n5 catch up": (_, followers) => followers.catchUp("n2", "n4", "n5"),
    "n2 and n5 catch up": (_, followers) => followers.catchUp("n2", "n5"),
  },
})

const transferTo = (to: ServerId): Activity => ({
  chapters: ["transfer"],
  phases: {
    [`a transfer to ${to} is requested`]: (walk) => walk.handle({ type: "transferLeadership", to }),
    [`${to} catches up`]: (_, followers) => followers.catchUp(to),
    "the transfer times out": (walk) => walk.timeOut(),
  },
})

/** A snapshot of at least two chunks. */
const snapshotData = "x".repeat(maxChunk + 1)
/** A command that fills a batch (65,536 characters) on its own, and so is sent at once. */
const longCommand = "x".repeat(70_000)

/**
 * The activities, by name. Before the first phase, n1 leads the voters n1 to n4. n2 and n4 lack only n1's last entry,
 * and n3 has an empty log. n5 is a new server that a change can add.
 */
const activities = {
  round: {
    chapters: ["reads"],
    phases: {
      "a read arrives": (walk) => walk.handle({ type: "read", read: 1 }),
      "n2 confirms": (_, followers) => followers.confirm("n2"),
      "the others confirm": (_, followers) => followers.confirm("n5", "n3", "n4"),
    },
  },
  change: changeTo(["n1", "n2", "n5"]),
  removal: changeTo(["n2", "n5"]),
  transfer: transferTo("n2"),
  // This transfer takes longer, because n3 may need the snapshot first. Also, `change` and `removal` both remove n3.
  slowTransfer: transferTo("n3"),
  snapshot: {
    chapters: ["snapshots"],
    phases: {
      "the log is compacted, and n3 needs the snapshot": (walk, followers) => {
        walk.handle({ type: "compact", index: walk.node.lastApplied, data: snapshotData })
        followers.askForSnapshot("n3")
      },
      "n3 acknowledges a chunk": (_, followers) => followers.reply("n3"),
      "n3 gets the rest": (_, followers) => followers.catchUp("n3"),
    },
  },
  pipeline: {
    chapters: ["flow"],
    phases: {
      "a long command is proposed": (walk) => walk.handle({ type: "propose", command: longCommand }),
      "another is proposed": (walk) => walk.handle({ type: "propose", command: longCommand }),
      "n2 and n4 catch up": (_, followers) => followers.catchUp("n2", "n4"),
    },
  },
  checkQuorum: {
    chapters: ["prevote"],
    phases: {
      "the election timer fires": (walk) => walk.timeOut(),
      "n2 replies": (_, followers) => followers.reply("n2"),
      "the timer fires again": (walk) => walk.timeOut(),
    },
  },
  newTerm: {
    chapters: [],
    phases: {
      "n1 is deposed": (walk) => walk.handle(refusalReply({ from: "n4", to: "n1", term: walk.node.currentTerm + 1 })),
      "n1 is elected again": (walk) => walk.elect(),
    },
  },
} satisfies Readonly<Record<string, Activity>>

/** All ways to split a list into two parts that are not empty. */
const splitsOf = <T>(list: readonly T[]) =>
  list.slice(1).map((_, i) => [list.slice(0, i + 1), list.slice(i + 1)] as const)

/** The orders in which `inner` begins between two phases of `outer`, and ends either there or after `outer`. */
function ordersOf<T>(outer: readonly T[], inner: readonly T[]): readonly (readonly T[])[] {
  return splitsOf(outer).flatMap(([start, end]) => [
    [...start, ...inner, ...end],
    ...splitsOf(inner).map(([first, rest]) => [...start, ...first, ...end, ...rest]),
  ])
}

/**
 * Adds the models of those chapters to a new walk.
 * @returns a function to call after each phase, if the model needs one
 */
type AddModels = (walk: RandomWalk, chapters: readonly Chapter[]) => (() => void) | undefined

/** Plays the named activity together with each activity from another chapter, in all the orders of `ordersOf`. */
export function checkInterleavings(name: keyof typeof activities, addModels: AddModels): void {
  const own: Activity = activities[name]
  for (const other of Object.values<Activity>(activities)) {
    if (other.chapters.some((chapter) => own.chapters.includes(chapter))) continue

    const chapters = [...own.chapters, ...other.chapters]
    const step = stepWith(chapters)
    const ownPhases = phasesOf(own)
    const otherPhases = phasesOf(other)

    for (const phases of [...ordersOf(ownPhases, otherPhases), ...ordersOf(otherPhases, ownPhases)]) {
      const saved = savedStateWith({ currentTerm: 2, log: logOf(1, 2), voters: servers(4) })
      const walk = new RandomWalk(project.startNode("n1", saved), step)
      const followers = new Followers(walk)
      walk.models.push(followers)
      const afterPhase = addModels(walk, own.chapters)

      try {
        becomeLeader(walk, followers)
        for (const { description, play } of phases) {
          walk.note(() => `with the chapters ${show(chapters)}, the next phase is: ${description}`)
          play(walk, followers)
          walk.handle({ type: "heartbeatTimeout" }) // many rules let a leader wait for the next heartbeat
          afterPhase?.()
        }
      } catch (failure) {
        walk.rethrow(failure)
      }
    }
  }
}

const phasesOf = ({ phases }: Activity) => Object.entries(phases).map(([description, play]) => ({ description, play }))

function becomeLeader(walk: RandomWalk, followers: Followers): void {
  walk.elect()
  walk.handle({ type: "propose", command: "a" })
  followers.catchUp("n2", "n4")
  walk.handle({ type: "propose", command: "b" })
}
