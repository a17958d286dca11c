/** Tests `search --project 11`, on the half-written chapters that the lessons describe, and on correct ones. */
import { describe, expect, test } from "vitest"
import { fullStage } from "../../../../course/stages.ts"
import { loadMutantRaft, loadTesting } from "../../../../raft/loader/loader.ts"
import { forChapters, fuzzedChapters } from "../../../../raft/requests/chapters.ts"
import { loadLabRaft } from "../../../../raft/scenes/load-raft.ts"
import { parseActions } from "../../../../raft/scenes/notation.ts"
import { parseScene } from "../../../../raft/scenes/scene.ts"
import { mutantsOfExports } from "../../../../test-runner/bundle/load-mutants.ts"
import { referenceSource } from "../../../../test-runner/compile/code-source.ts"
import { writeUpToExperiment } from "../../../docs/students.ts"
import { LightClone } from "../../../helpers/clone.ts"
import { expectSuccess, expectUsageError } from "../../../helpers/run-here.ts"

const clone = new LightClone()
const search = "search --project 11"
const chapterFile = (name: string): string => `projects/11-the-rest-of-raft/${name}.ts`

/** The numbered actions of a counterexample, and the rows of its tables. */
const traceIn = (out: string): readonly string[] =>
  out.match(/^ *(\d+\. |n\d +\|).*/gm) ?? expect.fail(`no trace in ${out}`)

/** Whether a later term had a leader when a server answered a stale read. */
function isAnsweredByOldLeader(out: string): boolean {
  const [, id = ""] = /but (n\d) answered/.exec(out.replaceAll(/\s+/g, " ")) ?? []
  const leaders = [...out.matchAll(/(n\d) +\|.* leader, term (\d+)/g)].map(([, by, term]) => ({
    by,
    term: Number(term),
  }))
  const ownTerm = leaders.findLast(({ by }) => by === id)?.term ?? expect.fail(`${id} never leads in ${out}`)
  return leaders.some(({ term }) => term > ownTerm)
}

// `docs/examples.e2e.test.ts` tries the default seed.
describe("each experiment shows its own bug with another seed too", () => {
  function counterexample(experiment: string, property: RegExp): Promise<string> {
    writeUpToExperiment(clone, experiment)
    return clone.expectFailure(`${search} --seed 3000`, property)
  }

  test("a follower that discards its log loses entries that the leader has counted", async () => {
    const out = await counterexample("11/discard-the-log", /leaders count only what followers have: broken/)
    expect(out).toContain("installs the snapshot")
  })

  test("a switch in one entry gives two majorities, even if the handler does not check who leads", async () => {
    const out = await counterexample("11/switch-at-once", /(Leader Completeness|Election Safety): broken/)
    const requests = [...out.matchAll(/The operator asks (n\d)/g)]
    expect(requests).toHaveLength(1)

    const earlier = out.slice(0, requests[0]?.index)
    expect(earlier).toMatch(new RegExp(`${requests[0]?.[1]} +\\|.* leader`))
    expect(earlier).not.toMatch(/n[45] times out/)
  })

  test("a leader that answers at once has been replaced", async () => {
    expect(isAnsweredByOldLeader(await counterexample("11/answer-at-once", /Fresh Reads: broken/))).toBe(true)
  })

  test("a leader that answers after a round is new", async () => {
    expect(isAnsweredByOldLeader(await counterexample("11/round-only", /Fresh Reads: broken/))).toBe(false)
  })
})

test.each([
  ["11/keep-the-log", "11c"],
  ["11/both-lists", "11d"],
  ["11/read-index", "11e"],
])("after %s, the search finds no bug of a later step, and says that this proves little", async (experiment, group) => {
  writeUpToExperiment(clone, experiment)
  const out = await clone.expectSuccess(`${search} --schedules 500`, /no violation.* proves little/)

  expect(out).not.toContain("never occurred")
  expect(out.replaceAll(/\s+/g, " ")).toMatch(new RegExp(`much more: npx workshop test ${group} $`))
})

test("the printed command repeats a counterexample, and its scene is for the student's chapter", async () => {
  writeUpToExperiment(clone, "11/switch-at-once")
  clone.fillStub(chapterFile("prevote"), "prevote: PreVote", "undefined") // half written, but not run
  const found = await clone.expectFailure(search, /Raft: your chapter 4 \(membership\) Tools/)

  const [command = ""] = /(?<=npx workshop )search .*/.exec(found) ?? []
  const repeated = await clone.expectFailure(command, "Found in 1 schedule ")
  expect(traceIn(repeated)).toEqual(traceIn(found))

  const [name] = /(?<=npx workshop lab )\S+/.exec(found) ?? []
  expect(parseScene(clone.read(`.workshop/scenes/${name}.json`))).toMatchObject({ raft: "mine-11", servers: 5 })
})

test("a leader that ignores its reads is told that no read was tested", async () => {
  clone.fillStub(chapterFile("reads"), "reads: read", "undefined")
  await clone.expectSuccess(
    `${search} --schedules 200`,
    /reference solution to projects 3 to 7 .* not tested: .*a read is answered/,
  )
})

describe("there is no verdict on the reference under the student's name", () => {
  test("if no chapter is written, even on a Raft of their own", async () => {
    await clone.expectFailure(search, "none of them is written yet")

    clone.copyStudentWork("07-leader-election")
    await clone.expectFailure(search, "none of them is written yet")
  })

  test("if a chapter is half written, even beside one that can run", async () => {
    clone.fillStub(chapterFile("snapshots"), "snapshots: compact", "undefined")
    await clone.expectFailure(search, /Your `snapshots` .* cannot be used yet/)

    clone.fillStub(chapterFile("reads"), "reads: read", "undefined")
    await clone.expectFailure(search, /Your `snapshots` .* cannot be used yet/)
  })
})

test.each([
  ["--bug vote-twice", "cannot be used with option '--bug"],
  ["--program ./adapter", "cannot be used with option '--program"],
  ["--milestone 2", "cannot be used with option '--milestone"],
  ["--subject reference --tools mine", "your fuzzer knows nothing of project 11"],
  ["--subject n1=mine,n2=reference", "the same code on all servers"],
])("%s is refused", async (options, message) => {
  await expectUsageError(`${search} ${options}`, message)
})

test("the reference passes, under its own name", async () => {
  const out = await expectSuccess(
    `${search} --subject reference --schedules 300`,
    /the reference solution to chapters 3, 4 and 5/,
  )
  expect(out).not.toContain("never occurred")
})

test("the variants of chapters 3 to 5 pass", async () => {
  const files = fuzzedChapters.map(({ name }) => `${name}.ts`)
  const variants = mutantsOfExports(fullStage).variants.filter(({ edits }) =>
    edits.some(({ file = "" }) => files.includes(file)),
  )
  expect(variants.length).toBeGreaterThan(15)

  for (const variant of variants) {
    const chapters = fuzzedChapters.filter(({ name }) => variant.edits.some(({ file }) => file === `${name}.ts`))
    const { raft, moreProperties } = forChapters(await loadMutantRaft(fullStage, variant), chapters)
    const testing = await loadTesting(referenceSource, { moreProperties })

    expect(testing.search({ raft, servers: 5, seed: 1, schedules: 30 }).found, variant.id).toBeNull()
  }
})

test("the lab's search finds a stale read, which its replay shows too, and finds none in the reference", async () => {
  const lab = await loadLabRaft("read-local")
  const result = lab.search(3, 1)
  if (result.kind !== "found") return expect.fail("nothing was found")

  const { stepRecords } = lab.replay({ servers: 3, actions: parseActions(result.actions) })
  expect(stepRecords.map(({ broken }) => broken?.property).filter(Boolean)).toEqual(["Fresh Reads"])
  expect((await loadLabRaft("reference-11")).search(3, 1).kind).toBe("nothing")
})
