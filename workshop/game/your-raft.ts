/**
 * Replays a player's winning moves on the student's own Raft, and says whether it stays safe, and which part of their
 * code is responsible.
 */
import { loadCode, timeLimit } from "../raft/scenes/load-raft.ts"
import { raftForStudent } from "../raft/scenes/scene.ts"
import { runWithin } from "../test-runner/suite/time-limit.ts"
import type { RaftPair } from "./game.ts"
import type { Level } from "./level.ts"
import type { Move } from "./moves.ts"
import type { GameRaft } from "./game-state.ts"
import { replayOnRaft, type RaftTrial } from "./trial.ts"
import { isUnwritten } from "../course/unwritten.ts"

export interface YourRaftVerdict {
  /** `null` if the student's code did not run to the end. */
  readonly trial: RaftTrial | null
  readonly outcome: "holds" | "breaks" | "undecided"
  /** The verdict in words. Identifiers in it are in backticks. */
  readonly text: string
}

/** @throws UsageError if the student's files do not load */
export async function tryOnYours(level: Level, raftPair: RaftPair, moves: readonly Move[]): Promise<YourRaftVerdict> {
  const undecided = (text: string): YourRaftVerdict => ({ trial: null, outcome: "undecided", text })
  if (!level.decidedIn) return undecided("This level is not about the code of your `step`.")

  const { project, name } = level.decidedIn
  const code = await loadCode(raftForStudent({ raft: level.real }))
  if (code.toFinish !== undefined) return undecided(`Your Raft was not tried. ${code.toFinish}.`)
  if (code.isReference(project, name)) {
    return undecided(
      `You have not written \`${name}\` in project ${project} yet, so there is nothing to try. To try these moves later, bookmark this page.`,
    )
  }

  const unwritten: string[] = []
  const raft = recordUnwritten(unwritten, code.raft)
  const trial = runWithin(() => replayOnRaft(raft, level, raftPair, moves), timeLimit)?.value

  // Unwritten functions normally fall back to the reference, but a kit without solutions has no reference to fall back
  // to.
  if (unwritten[0] !== undefined) return undecided(`These moves need more of your Raft: ${unwritten[0]}`)
  if (!trial) {
    return {
      trial: null,
      outcome: "breaks",
      text: "Your Raft did not finish within two seconds: it is too slow, or in an infinite loop.",
    }
  }

  return { trial, ...verdictOf(trial, project, name) }
}

/**
 * Wraps a Raft. Whenever a step reaches a function that is not written yet, the error's message goes to `unwritten`.
 */
function recordUnwritten(unwritten: string[], raft: GameRaft): GameRaft {
  const step: GameRaft["step"] = (node, event) => {
    try {
      return raft.step(node, event)
    } catch (error) {
      if (isUnwritten(error)) unwritten.push(error.message)
      throw error
    }
  }
  return { ...raft, step }
}

function verdictOf({ broken, turningPoint }: RaftTrial, project: number, name: string): Omit<YourRaftVerdict, "trial"> {
  if (broken) {
    const text = `Yours breaks too, in move ${broken.at + 1}: ${broken.sentence} Look at \`${name}\` in project ${project}, or run that project's tests.`
    return { outcome: "breaks", text }
  }

  if (!turningPoint) {
    const text = `These moves do your Raft no harm, but they never put the rule to the test: it takes another course. The tests of project ${project} do check it.`
    return { outcome: "undecided", text }
  }

  const { at, instead, how, because } = turningPoint
  // Name the handlers and triggers that acted, which `because` lists. If the Raft was right by waiting, or if a plain
  // function of project 4 decided, `because` does not have the cause, so name the whole export.
  const acted = how === "does" ? because.filter((part) => part.startsWith(`${name}.`)) : []
  const names = acted.length > 0 ? acted : [name]
  const parts = names.map((part) => `\`${part}\``).join(" and ")
  return { outcome: "holds", text: `Yours holds, because of your ${parts}. In move ${at + 1}, ${instead}.` }
}
