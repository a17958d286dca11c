/**
 * A property-based test of the rule that a final score needs evidence. It makes up classes with similar names, and
 * knows whose each upload really is and when it really came. The gradebook sees only what a source would show.
 */
import fc from "fast-check"
import { expect, test } from "vitest"
import type { Collection, Entry, Membership } from "../../../teach/grade/facts/facts.ts"
import { newMemberships, type Gradebook } from "../../../teach/grade/score/gradebook.ts"
import { collection, entry, gradebookOf, person } from "../../helpers/course.ts"

const hourMs = 3_600_000
const due = Date.UTC(2027, 1, 5, 12)
const projects = [4, 5, 6]

interface Member {
  readonly first: string
  readonly last: string
  readonly id: string
  readonly login: string
}

/** Every student has a login of their own, but it may look like a classmate's name. */
function toClass(names: readonly (readonly [string, string])[]): readonly Member[] {
  return names.map(([first, last], i) => {
    const isFirstOfName = names.findIndex(([other]) => other === first) === i
    return { first, last, id: `10${i}`, login: isFirstOfName ? first.toLowerCase() : `${first}.${last}${i}` }
  })
}

const fullNameOf = ({ first, last }: Member): string => `${first} ${last}`
const addressOf = ({ login }: Member): string => `${login}@example.edu`

/** What students call their folders. */
const namings = {
  id: ({ id }: Member) => id,
  address: addressOf,
  "whole name": fullNameOf,
  "with an underscore": ({ first, last }: Member) => `${first}_${last}`.toLowerCase(),
  "first name": ({ first }: Member) => first,
  "last name": ({ last }: Member) => last,
  "with a prefix": ({ first }: Member) => `raft-${first.toLowerCase()}`,
  "with a suffix": ({ first, last }: Member) => `${first}_${last}_final`,
}

const handIn = fc.record({
  naming: fc.constantFrom(...Object.values(namings)),
  passing: fc.integer({ min: 1, max: 10 }),
  hoursLate: fc.constantFrom(-50, -1, 1, 30, 800),
})

const week = fc.record({
  source: fc.constantFrom("folder", "git", "Canvas", "Gradescope"),
  /** When the instructor collects, in hours after the deadline. 0.1 is cron, six minutes after it. */
  looks: fc.subarray([-2, 0.1, 10, 40, 900], { minLength: 1 }),
  handIns: fc.array(fc.option(handIn, { nil: undefined }), { minLength: 5, maxLength: 5 }),
})

const name = fc.tuple(fc.constantFrom("Wei", "Tom", "Ann"), fc.constantFrom("Li", "Berg", "Tom"))

const term = fc.record({
  members: fc.array(name, { minLength: 2, maxLength: 5 }).map(toClass),
  weeks: fc.array(week, { minLength: projects.length, maxLength: projects.length }),
  /** Whether the instructor answers each week's questions about authors, truthfully. */
  answers: fc.boolean(),
  /** Whether a namesake takes the first student's place in the roster at the end. */
  replaces: fc.boolean(),
})

type Term = typeof term extends fc.Arbitrary<infer T> ? T : never
type Week = Term["weeks"][number]

/** What really happened. */
interface Work {
  readonly owner: Member
  readonly name: string
  readonly submission: string
  readonly passing: number
  readonly hoursLate: number
  readonly isUnambiguous: boolean
}

function workIn({ source, handIns }: Week, project: number, members: readonly Member[]): readonly Work[] {
  const all = members.flatMap((owner, i): readonly Work[] => {
    const own = handIns[i]
    if (!own) return []

    const { naming, passing, hoursLate } = own
    const hasOwnName = members.every((other) => other === owner || fullNameOf(other) !== fullNameOf(owner))
    const isExact = naming === namings.id || naming === namings.address || (naming === fullNameOf && hasOwnName)
    const submission = `${passing} of ${owner.id} in ${project}`
    const isUnambiguous = isExact || source === "Canvas" || source === "Gradescope"
    return [{ owner, name: naming(owner), submission, passing, hoursLate, isUnambiguous }]
  })

  // A folder cannot have two things of one name.
  return all.filter(({ name }, i) => all.findIndex((other) => other.name === name) === i)
}

function entryFor(
  source: Week["source"],
  { owner, name, submission, hoursLate }: Work,
  hour: number,
): readonly Entry[] {
  const hasCome = hoursLate <= hour
  if (source === "git") return [entry(name, hasCome ? submission : null, { repository: `${owner.id}.git` })]
  if (!hasCome) return []
  if (source === "folder") return [entry(name, submission)]

  if (source === "Gradescope") {
    return [entry(person(fullNameOf(owner), null, addressOf(owner)), submission, { time: due + hoursLate * hourMs })]
  }
  const author = person(`${owner.last}${owner.first}`.toLowerCase(), owner.id)
  return [entry(author, submission, hoursLate > 0 ? { doubt: "marked late" } : { isNotMarkedLate: true })]
}

function collect({ source, looks }: Week, project: number, work: readonly Work[]): readonly Collection[] {
  return looks.map((hour) => {
    const entries = work.flatMap((each) => entryFor(source, each, hour))
    const fetched = entries.flatMap(({ repository }) => repository ?? [])
    return collection(new Date(due + hour * hourMs).toISOString(), entries, { project, fetched })
  })
}

const rosterOf = (members: readonly Member[]): string =>
  ["name,id,email", ...members.map((each) => [fullNameOf(each), each.id, addressOf(each)].join())].join("\n")

/** Grades week by week, and yields the gradebook after each, with the work so far. */
function* gradeTerm({ members, weeks, answers, replaces }: Term): Generator<readonly [Gradebook, readonly Work[]]> {
  const deadline = { due: "2027-02-05T12:00Z", closes: "2027-02-12T12:00Z" }
  const deadlines = JSON.stringify(Object.fromEntries(projects.map((n) => [n, deadline])))

  const aliases: Record<string, string> = {}
  const course = { collections: new Array<Collection>(), memberships: new Array<Membership>() }
  const work: Work[] = []

  function grade(inClass: readonly Member[], more = ""): Gradebook {
    const settings = `projects: ${deadlines}\naliases: ${JSON.stringify(aliases)}\n${more}`
    const gradebook = gradebookOf({ ...course, roster: rosterOf(inClass), settings })
    course.memberships.push(...newMemberships(gradebook))
    return gradebook
  }

  for (const [i, project] of projects.entries()) {
    const thisWeek = weeks[i] ?? expect.fail("a week is missing")
    const handedIn = workIn(thisWeek, project, members)
    work.push(...handedIn)
    course.collections.push(...collect(thisWeek, project, handedIn))

    const gradebook = grade(members)
    yield [gradebook, work]

    for (const { alias, upload } of answers ? gradebook.unclaimed : []) {
      aliases[alias] = work.find(({ submission }) => submission === upload.entry?.submission)?.owner.id ?? ""
    }
  }

  yield [grade(members), work]

  const [leaver, ...others] = members
  if (replaces && leaver) {
    yield [grade([{ ...leaver, id: "777", login: "newcomer" }, ...others], `ignored: ["${leaver.id}"]`), work]
  }
}

const parameters = { seed: 7, numRuns: 40 }

test("a final score is for the student's own work, and has no less of a penalty than can be proved", () => {
  function check(gradebook: Gradebook, work: readonly Work[]): void {
    for (const { student, projects: scores } of gradebook.rows) {
      for (const { best, outcome } of scores) {
        if (outcome.kind !== "scored") continue

        const { owner, hoursLate } = work.find(({ submission }) => submission === best?.id) ?? expect.fail("no work")
        expect(student.id).toBe(owner.id)
        expect(best?.lateness.days === 0).toBe(hoursLate <= 0)
        expect(hoursLate).toBeLessThan(7 * 24)
      }
    }
  }

  fc.assert(
    fc.property(term, (madeUp) => {
      for (const [gradebook, work] of gradeTerm(madeUp)) check(gradebook, work)
    }),
    parameters,
  )
})

test("unambiguous work that is collected in time, or that a platform calls punctual, is final", () => {
  const punctual = (each: Week): Week => ({
    ...each,
    looks: each.source === "folder" || each.source === "git" ? [0.1, ...each.looks.filter((hour) => hour > 1)] : [10],
  })

  fc.assert(
    fc.property(term, (madeUp) => {
      const weeks = madeUp.weeks.map(punctual)
      for (const [{ rows, unclaimed }, work] of gradeTerm({ ...madeUp, weeks, replaces: false })) {
        for (const { owner, submission, passing, hoursLate, isUnambiguous } of work) {
          if (!isUnambiguous || hoursLate > 0) continue

          // A classmate's ambiguous upload may be a second one of this student's.
          const row = rows.find(({ student }) => student.id === owner.id)
          if (unclaimed.some(({ candidates }) => candidates.some(({ id }) => id === owner.id))) continue

          const score = row?.projects.find(({ best }) => best?.id === submission)
          expect(score?.outcome).toEqual({ kind: "scored", score: passing })
        }
      }
    }),
    parameters,
  )
})
