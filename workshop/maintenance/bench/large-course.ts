/**
 * Makes up a large class's course folder at the end of a term. The tests are those of the real suites, but their
 * verdicts are invented, since running the suites for so many submissions would take a day.
 */
import { writeAtomically } from "#host/files"
import { FactStore } from "../../teach/grade/facts/fact-store.ts"
import type { Entry, Result } from "../../teach/grade/facts/facts.ts"
import { runIdFor } from "../../teach/grade/run/run-id.ts"
import { toTestRecords } from "../../teach/grade/run/test-records.ts"
import { openCourse, settingsPath, startRoster, type Course } from "../../teach/grade/settings/course-folder.ts"
import { formatSuitesSetting } from "../../teach/grade/settings/suites-version.ts"
import type { Person } from "../../teach/people/person.ts"
import { exerciseTestedBy } from "../../course/exercises.ts"
import { isOptional } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import { stages, type Stage } from "../../course/stages.ts"
import { hashOf } from "../../lib/files.ts"
import { SuiteRunner } from "../../test-runner/run/suite-runner.ts"
import type { Failure, TestInfo } from "../../test-runner/suite/protocol.ts"

const firstNames =
  "Amara Bruno Chen Dilek Elif Farid Greta Hugo Inès Jonas Kavya Liam Mei Noor Oskar Priya Quentin Rosa Sven Tomás"
const lastNames =
  "Abara Bergström Costa Dubois Eze Fischer García Haddad Ito Jovanović Kim Lindqvist Müller Nair Okafor"

const students: readonly Person[] = lastNames
  .split(" ")
  .flatMap((last) => firstNames.split(" ").map((first) => `${first} ${last}`))
  .map((student, i) => ({ student, id: String(270_001 + i), email: `s${270_001 + i}@example.edu` }))

export const classSize = students.length

const hourMs = 3_600_000
const dayMs = 24 * hourMs

const dueTimeOf = ({ n }: Stage): number => Date.UTC(2026, 8, 4, 23, 59) + 7 * n * dayMs

/** A number from 0 to 1 that depends only on the arguments, so that every run of the benchmark has the same class. */
function chance(...about: readonly unknown[]): number {
  return parseInt(hashOf(JSON.stringify(about)).slice(0, 8), 16) / 2 ** 32
}

export async function writeLargeCourse(folder: string): Promise<void> {
  writeAtomically(settingsPath(folder), formatSettings())
  startRoster(folder, students)

  const course = openCourse(folder)
  const runner = new SuiteRunner()
  try {
    for (const stage of stages) {
      const all = await runner.list(stage)
      const tests = all.filter((test) => !test.startsPrograms && exerciseTestedBy(test)?.isRequired !== false)
      addProject(course, stage, tests)
    }
  } finally {
    runner.close()
  }
}

function formatSettings(): string {
  const formatDue = (stage: Stage): string => new Date(dueTimeOf(stage)).toISOString().slice(0, 16).replace("T", " ")
  const withExtension = students.filter((student) => chance("extension", student) < 0.05)

  return [
    "timeZone: UTC",
    `suites: ${formatSuitesSetting()}`,
    "projects:",
    ...stages.map((stage) => `  ${stage.n}: { due: ${formatDue(stage)} }`),
    "extensions:",
    ...withExtension.map(({ email }) => `  - { student: ${email ?? ""}, days: 2 }`),
    "scores:",
    '  - { student: Greta Costa, project: 4, score: 8 of 10, reason: "Agreed in office hours" }\n',
  ].join("\n")
}

/** Collects a project on the morning after its deadline, and again four days later. */
function addProject(course: Course, stage: Stage, tests: readonly TestInfo[]): void {
  const store = new FactStore(course.folder)
  const due = dueTimeOf(stage)
  const latest = new Map<Person, Entry>()

  for (const round of [1, 2]) {
    const submissions = new Map<string, ReadonlyMap<string, Buffer>>()

    for (const student of students) {
      const handsIn = chance("hands in", student, stage.n, round) < (round === 1 ? 0.97 - 0.01 * stage.n : 0.38)
      if (!handsIn) continue

      const code = `// ${student.student}, project ${stage.n}, version ${round}\n`
      const submission = hashOf(code).slice(0, 16)
      submissions.set(submission, new Map([[`projects/${stage.name}/index.ts`, Buffer.from(code)]]))
      store.addResult(runIdFor(course, stage, submission), resultOf(stage, tests, student, round))

      const offset = Math.round(3 * dayMs * chance("time", student, stage.n) ** 2)
      const time = round === 1 ? due - offset : due + 10 * hourMs + offset
      latest.set(student, { authors: [student], submission, time, commit: null, repository: null, remarks: [] })
    }

    const id = `${stage.n}-${hashOf([...submissions.keys()].join()).slice(0, 8)}`
    const time = due + (round === 1 ? 9 * hourMs : 4 * dayMs)
    const look = { source: `week-${stage.n}.zip`, time, fetched: [] }
    store.addCollection({ id, project: stage.n, ...look, entries: [...latest.values()] }, submissions)
  }
}

/** A student breaks some rules, and fails most tests of those. A few rules are much harder than the others. */
function resultOf(stage: Stage, tests: readonly TestInfo[], student: Person, round: number): Result {
  const weakness = chance("weakness", student) ** 2 / round
  const isBroken = (rule: number): boolean =>
    chance("breaks", student, stage.n, rule) < 0.8 * weakness * chance("difficulty", stage.n, rule) ** 4

  const broken = [...new Set(tests.flatMap(({ rules }) => rules))].filter(isBroken)
  const doesNotLoad = chance("loads", student, stage.n, round) < 0.015
  const spec = readSpec(stage)
  const skipsOptional = chance("optional", student, stage.n) < 0.75

  function failureOf(test: TestInfo): Failure | undefined {
    if (doesNotLoad) return { kind: "load", summary: `projects/${stage.name}/index.ts:41: Expected ")" but found "{"` }
    if (skipsOptional && isOptional(spec, test)) {
      return { kind: "not-written", summary: "this optional part is not written yet" }
    }

    const rule = test.rules.find((each) => broken.includes(each) && chance("shows", test.id, each) < 0.7)
    return rule === undefined ? undefined : failureFor(stage, test, rule)
  }

  const outcomes = tests.map((test) => ({ ...test, failure: failureOf(test) }))
  return { tests: toTestRecords(stage, outcomes), hasSecrets: false }
}

function failureFor(stage: Stage, { title }: TestInfo, rule: number): Failure {
  const at = `projects/${stage.name}/index.ts:${20 + 7 * rule}`
  if (rule % 5 === 0) {
    return { kind: "threw", summary: "TypeError: Cannot read properties of undefined (reading 'term')", at }
  }

  return {
    kind: "wrong-result",
    summary: `expected that ${title}`,
    scenario: "S1 is a follower in term 2, with the log 1 1 2\nS2 sends AppendEntries for term 3, with prevLog 2/1",
    expected: "{ term: 3, success: true, matchIndex: 2 }",
    got: "{ term: 3, success: false, matchIndex: 0 }",
    rules: [rule],
    at,
  }
}
