// In project 8, students write tests of their own. These tests run them on correct Rafts, and on Rafts with a planted
// bug (mutation testing). The *catalogue*, `projects/08-testing/CATALOGUE.md`, lists the bugs that students are told
// about. `perProject` computes a value once for each project.
import { cpuTime, test, fail, group, assertTrue, perProject } from "#suite"
import {
  runTestsOn,
  findFalsePositive,
  referenceRaft,
  instructorBugs,
  score,
  inCatalogue,
  type FailedTest,
  type MutantRaft,
  correctVariants,
} from "./support/scores.ts"

/** Checks that none of the student's tests throws on a correct Raft. */
function assertNoFailure(failure: FailedTest | null, description: string): void {
  if (failure?.hung) fail("cpu-timeout", `your test "${failure.test}" did not finish on ${description}`)
  if (!failure) return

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

async function assertPassOnReference(): Promise<void> {
  assertNoFailure(await resultOnReference().failure, "the reference Raft, without a planted bug")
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

const variantsOf = (project: number) => correctVariants.filter(({ stage }) => stage === project)
const catalogueOf = (project: number) => inCatalogue.filter(({ stage }) => stage === project)

group("8h", "Your tests", { timeFactor: 100, expensive: true }, () => {
  test("8h.1", "your tests pass on the reference Raft", { rules: [41] }, async () => {
    await assertPassOnReference()
    await firstFound().bug
  })

  test(
    "8h.2",
    `your tests pass on ${variantsOf(4).length} correct Rafts that differ from the reference in project 4`,
    { rules: [41], points: 2 },
    async () => {
      await assertTestsPassOnVariants({ project: 4 })
    },
  )

  test(
    "8h.3",
    `your tests pass on ${variantsOf(5).length} correct Rafts that differ from the reference in project 5`,
    { rules: [41], points: 2 },
    async () => {
      await assertTestsPassOnVariants({ project: 5 })
    },
  )

  test(
    "8h.4",
    `your tests pass on ${variantsOf(6).length} correct Rafts that differ from the reference in project 6`,
    { rules: [41], points: 2 },
    async () => {
      await assertTestsPassOnVariants({ project: 6 })
    },
  )

  test(
    "8h.5",
    `your tests pass on ${variantsOf(7).length} correct Rafts that differ from the reference in project 7`,
    { rules: [41], points: 2 },
    async () => {
      await assertTestsPassOnVariants({ project: 7 })
    },
  )

  test(
    "8h.6",
    `your tests find all ${catalogueOf(4).length} bugs in the catalogue for project 4`,
    { rules: [42], points: 2 },
    async () => {
      await assertTestsFindCatalogue({ project: 4 })
    },
  )

  test(
    "8h.7",
    `your tests find all ${catalogueOf(5).length} bugs in the catalogue for project 5`,
    { rules: [42], points: 2 },
    async () => {
      await assertTestsFindCatalogue({ project: 5 })
    },
  )

  test(
    "8h.8",
    `your tests find all ${catalogueOf(6).length} bugs in the catalogue for project 6`,
    { rules: [42], points: 2 },
    async () => {
      await assertTestsFindCatalogue({ project: 6 })
    },
  )

  test(
    "8h.9",
    `your tests find all ${catalogueOf(7).length} bugs in the catalogue for project 7`,
    { rules: [42], points: 2 },
    async () => {
      await assertTestsFindCatalogue({ project: 7 })
    },
  )

  test(
    "8h.10",
    "your tests find 50 of 100 bugs that are not in the catalogue",
    { rules: [43], points: 4 },
    async () => {
      await assertTestsFindOtherBugs({ atLeast: 50 })
    },
  )

  test(
    "8h.11",
    "your tests find 70 of 100 bugs that are not in the catalogue",
    { rules: [43], points: 4, afterPrevious: true },
    async () => {
      await assertTestsFindOtherBugs({ atLeast: 70 })
    },
  )

  test(
    "8h.12",
    "your tests find 85 of 100 bugs that are not in the catalogue",
    { rules: [43], points: 4, afterPrevious: true },
    async () => {
      await assertTestsFindOtherBugs({ atLeast: 85 })
    },
  )

  // 8h.13, 8h.14 and so on exist only in a course with private bugs.
  for (const [i, { id, raft }] of instructorBugs.entries()) {
    test(`8h.${13 + i}`, `your tests find ${id}, a bug planted by your instructor`, { rules: [43] }, async () => {
      await assertPassOnReference()
      const failure = await runTestsOn({ raft })
      assertTrue(failure !== null, {
        scenario: "the reference Raft with a planted bug that is not in the catalogue",
        expected: "a test that throws",
        got: "none",
      })
    })
  }
})

async function assertTestsPassOnVariants({ project: stage }: { readonly project: number }): Promise<void> {
  const end = cpuTime() + budgetMs
  for (const variant of variantsOf(stage)) {
    const { what, why } = variant
    const scenario = `a correct Raft, which differs from the reference in project ${stage}: ${what}\n(this is allowed: ${why})`
    const expected = "your tests to take at most a second on each Raft"
    assertTrue(cpuTime() < end, { scenario, expected, got: "time ran out before this Raft was tried" })
    assertNoFailure(await findFalsePositive(variant), scenario)
  }
  await firstFound().bug
}

async function assertTestsFindCatalogue({ project: stage }: { readonly project: number }): Promise<void> {
  const end = cpuTime() + budgetMs
  await assertPassOnReference()

  const missed: MutantRaft[] = []
  for (const bug of catalogueOf(stage)) {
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
}

/** Goes on from the previous test's results, so a test that follows another has `afterPrevious`. */
async function assertTestsFindOtherBugs({ atLeast: enough }: { readonly atLeast: number }): Promise<void> {
  await assertPassOnReference()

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
}
