/** Tests which slow tests a failure skips, and that this does not depend on the order in which results arrive. */
import { describe, expect, test } from "vitest"
import { earlierTestsAmong } from "../../course/page-order.ts"
import { specOf } from "../../course/spec.ts"
import { RunResults } from "../../test-runner/run/run-results.ts"
import { defaultTestOptions, type Failure, type TestInfo } from "../../test-runner/suite/protocol.ts"

function makeTest(id: string, rules: readonly number[], timeFactor = 1): TestInfo {
  return { ...defaultTestOptions, id, rules, timeFactor, title: id, group: id }
}

describe("the tests of earlier steps", () => {
  function earlierIds(project: number, later: TestInfo, others: readonly TestInfo[]): readonly string[] {
    const earlierThan = earlierTestsAmong(specOf(project), [later, ...others])
    return earlierThan(later).map(({ id }) => id)
  }

  test("are required ones, and none of the same step", () => {
    const others = [makeTest("10a.1", [1]), makeTest("10d.25", [44]), makeTest("10f.36", [51], 4)]

    expect(earlierIds(10, makeTest("10f.99", [51], 4), others)).toEqual(["10a.1"])
    expect(earlierIds(10, makeTest("10a.2", [1]), others)).toEqual([])
  })

  test("are of the same chapter in project 11", () => {
    const others = [makeTest("11c.1", [11]), makeTest("11d.16", [26]), makeTest("11h.1", [65])]

    expect(earlierIds(11, makeTest("11d.56", [26], 5), others)).toEqual(["11d.16"])
    expect(earlierIds(11, makeTest("11i.6", [69], 5), others)).toEqual(["11h.1"])
  })
})

describe("a slow test", () => {
  const quick = makeTest("quick", [])
  const slow = makeTest("slow", [], 5)
  const later = makeTest("later", [], 5)
  const wrong: Failure = { kind: "wrong-result", summary: "wrong" }

  function makeRun() {
    const reported: string[] = []
    const results = new RunResults([{ test: later, prerequisites: [quick, slow] }], ({ id, failure }) => {
      reported.push(`${id} ${failure?.kind ?? "passed"}`)
    })
    const end = (ended: TestInfo, failure?: Failure): void => results.add({ ...ended, failure }, 0)
    return { results, reported, end }
  }

  test.for([
    [quick, slow, later],
    [quick, later, slow],
  ])("is skipped if a slow one of an earlier step fails, whichever ends first (%#)", (order) => {
    const { reported, end } = makeRun()
    for (const ended of order) end(ended, ended === slow ? wrong : undefined)

    expect(reported.toSorted()).toEqual(["later skipped", "quick passed", "slow wrong-result"])
  })

  test("begins after the quick tests of earlier steps, and is reported after the slow ones", async () => {
    const { results, reported, end } = makeRun()
    const running = results.waitForTurn(later).then(() => end(later))

    await results.waitForTurn(quick)
    expect(results.get("later")).toBeUndefined()

    end(quick)
    await running
    expect(reported).toEqual(["quick passed"])

    end(slow)
    expect(reported.toSorted()).toEqual(["later passed", "quick passed", "slow passed"])
  })

  test("stops waiting when the run is ended", async () => {
    const { results } = makeRun()
    const waiting = results.waitForTurn(later)
    results.abandon()

    await expect(waiting).resolves.toBeUndefined()
  })
})
