// In project 8, students write tests of their own. These tests run them on correct Rafts, and on Rafts with a planted
// bug (mutation testing). The *catalogue*, `projects/08-testing/CATALOGUE.md`, lists the bugs that students are told
// about. `perProject` computes a value once for each project.
import { cpuTime, test, fail, group, assertTrue, perProject } from "#suite"
import {
  runTestsOn,
  findFalsePositive,
  referenceRaft,
  instructorBugs,
  correctVariants,
  score,
  inCatalogue,
  type FailedTest,
  type MutantRaft,
} from "./support/scores.ts"

/** Checks that none of the student's tests throws on a correct Raft. */
function requireNoFailure(failure: FailedTest | null, description: string): void {
  if (failure?.hung) fail("cpu-timeout", `your test "${failure.test}" did not finish on ${description}`)
  if (failure)
    assertTrue(false, {
      scenario: description,
      expected: "all of your tests to pass",
      got: `"${failure.test}" throws: ${failure.message}`,
    })
}

/**
 * The first failure of the student's tests on the reference Raft, or `null`. If a test throws on this correct Raft, it
 * means nothing that it also throws on a faulty one.
 */
const resultOnReference = perProject(() => ({ failure: runTestsOn({ raft: referenceRaft }) }))

async function requirePassOnReference(): Promise<void> {
  requireNoFailure(await resultOnReference().failure, "the reference Raft, without a planted bug")
}

/**
 * The first bug in the catalogue that the student's tests find. The tests on correct Rafts require that there is one,
 * since a student could otherwise pass them with tests that never fail.
 */
const firstFound = perProject(() => ({ bug: findCaughtBug() }))

async function findCaughtBug(): Promise<MutantRaft> {
  for (const bug of inCatalogue) {
    const failure = await runTestsOn(bug)
    if (failure) return bug
  }
  return fail("wrong-result", "none of your tests finds a bug from the catalogue")
}

/** The CPU time budget, in milliseconds, for each test in this file that runs the student's tests on many Rafts. */
const budgetMs = 24_000

const raftProjects = [4, 5, 6, 7] as const

group("8h", "Your tests", { timeFactor: 100, expensive: true }, () => {
  test("8h.1", "your tests pass on the reference Raft", { rules: [41] }, async () => {
    await requirePassOnReference()
    await firstFound().bug
  })

  for (const [i, stage] of raftProjects.entries()) {
    const variants = correctVariants.filter((variant) => variant.stage === stage)
    test(
      `8h.${2 + i}`,
      `your tests pass on ${variants.length} correct Rafts that differ from the reference in project ${stage}`,
      { rules: [41], points: 2 },
      async () => {
        const end = cpuTime() + budgetMs
        for (const variant of variants) {
          const { what, why } = variant
          const scenario = `a correct Raft, which differs from the reference in project ${stage}: ${what}\n(this is allowed: ${why})`
          const expected = "your tests to take at most a second on each Raft"
          assertTrue(cpuTime() < end, { scenario, expected, got: "time ran out before this Raft was tried" })
          requireNoFailure(await findFalsePositive(variant), scenario)
        }
        await firstFound().bug
      },
    )
  }

  for (const [i, stage] of raftProjects.entries()) {
    const bugs = inCatalogue.filter((bug) => bug.stage === stage)
    test(
      `8h.${6 + i}`,
      `your tests find all ${bugs.length} bugs in the catalogue for project ${stage}`,
      { rules: [42], points: 2 },
      async () => {
        const end = cpuTime() + budgetMs
        await requirePassOnReference()

        const missed: MutantRaft[] = []
        for (const bug of bugs) {
          const hasTime = cpuTime() <= end
          const failure = hasTime ? await runTestsOn(bug) : null
          if (!failure) missed.push(bug)
        }

        const descriptions = missed.map(({ id, what }) => `${id} (${what})`)
        assertTrue(missed.length === 0, {
          scenario: `the reference Raft with each project ${stage} bug in the catalogue, one at a time`,
          expected: "for each bug, a test that throws",
          got: `none for ${descriptions.join("; ")}`,
        })
      },
    )
  }

  for (const [i, enough] of [50, 70, 85].entries()) {
    test(
      `8h.${10 + i}`,
      `your tests find ${enough} of 100 bugs that are not in the catalogue`,
      { rules: [43], points: 4, afterPrevious: i > 0 }, // each test reuses the previous test's results
      async () => {
        await requirePassOnReference()

        const { caught, tried, all, projects } = await score(enough, budgetMs)
        const got =
          tried < all
            ? `${caught} of the ${tried} that could be tried in ${budgetMs / 1000} s (${projects}): your tests take too long`
            : `${caught} (${projects})`
        assertTrue(caught >= enough, {
          scenario: `the reference Raft with each of ${all} planted bugs that are not in the catalogue, one at a time`,
          expected: `at least ${enough} that make a test throw`,
          got,
        })
      },
    )
  }

  for (const [i, { id, raft }] of instructorBugs.entries()) {
    test(`8h.${13 + i}`, `your tests find ${id}, a bug planted by your instructor`, { rules: [43] }, async () => {
      await requirePassOnReference()
      const failure = await runTestsOn({ raft })
      assertTrue(failure !== null, {
        scenario: "the reference Raft with a planted bug that is not in the catalogue",
        expected: "a test that throws",
        got: "none",
      })
    })
  }
})
