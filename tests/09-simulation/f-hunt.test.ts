// A *ticket* is a bug report about a faulty Raft. The student writes a *nemesis* for each: a function that attacks a
// simulated cluster, and must make the bug show in enough runs.
import { test, fail, group } from "#suite"
import { NemesisError } from "../../workshop/raft/simulation/hunt/fair-play.ts"
import {
  formatCounts,
  isWon,
  judgeTicket,
  runOnce,
  runsPerTicket,
  runsToWin,
  type HuntSetup,
  type TicketResult,
} from "../../workshop/raft/simulation/hunt/judge-ticket.ts"
import { loadTicket } from "../../workshop/raft/simulation/hunt/load-ticket.ts"
import { project } from "./support/project.ts"

const [ticketA, ticketB, ticketC] = await Promise.all([loadTicket("A"), loadTicket("B"), loadTicket("C")])

/** Runs the student's nemesis with one seed after another, until it is clear whether it reproduces the ticket. */
function judge(setup: HuntSetup): TicketResult {
  try {
    return judgeTicket(setup.ticket, (seed) => runOnce(setup, seed), "until decided")
  } catch (error) {
    if (!(error instanceof NemesisError)) throw error
    return fail("wrong-result", `your nemesis does not play fair: ${error.message}`)
  }
}

// These three tests are worth extra points, because the hunt is about a third of the work in this project.
group("9f", "The hunt", { timeFactor: 5, points: 8 }, () => {
  test("9f.1", "your nemesis reproduces ticket A", { rules: [20, 21] }, () => {
    assertReproduced(ticketA)
  })

  test("9f.2", "your nemesis reproduces ticket B", { rules: [20, 22] }, () => {
    assertReproduced(ticketB)
  })

  test("9f.3", "your nemesis reproduces ticket C", { rules: [20, 23] }, () => {
    assertReproduced(ticketC)
  })
})

function assertReproduced({ name, ...loaded }: Awaited<ReturnType<typeof loadTicket>>): void {
  const result = judge({ ...loaded, nemesis: project[`nemesis${name}`] })
  if (isWon(result)) return
  fail("wrong-result", `Raft ${name} broke in ${result.broken.length} of the first ${result.runs} runs`, {
    scenario: [...formatCounts(result), `To see what happened: npx workshop hunt ${name}`].join("\n"),
    expected: `at least ${runsToWin} of ${runsPerTicket}`,
    got: `${result.runs - result.broken.length} runs in which it held`,
  })
}
