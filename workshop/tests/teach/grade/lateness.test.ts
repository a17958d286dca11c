/** Tests which submission counts, and what it earns, under deadlines and the instructor's exceptions. */
import { describe, expect, test } from "vitest"
import { collection, entry, gradebookOf, person, resultWith, totalsOf } from "../../helpers/course.ts"

/** New York's clocks go back on the night after this deadline. */
const due = "projects: { 4: { due: 2026-10-31 23:59, closes: 2026-11-07 23:59 } }\n"

const handedIn = (student: string, submission: string, time: string) =>
  entry(student, submission, { time: Date.parse(time) })

describe("with a platform's times", () => {
  test.each([
    ["2026-10-31T23:59:00-04:00", "", 10],
    ["2026-11-01T00:09:00-04:00", "", 10],
    ["2026-11-01T00:09:01-04:00", "", 9],
    ["2026-11-01T23:59:00-05:00", "", 9],
    ["2026-11-01T23:59:01-05:00", "", 8],
    ["2026-11-07T23:59:00-05:00", "", 5],
    ["2026-11-08T00:09:00-05:00", "", 5],
    ["2026-11-08T00:09:01-05:00", "", 0],
    ["2026-11-01T23:30:00-05:00", "{ student: ADA@x, days: 1 }", 10],
    ["2026-11-08T23:30:00-05:00", "{ student: 01, days: 1 }", 5],
    ["2026-11-03T12:00:00-05:00", "{ student: ada, until: 2026-11-03 12:00 }", 10],
    ["2026-11-03T12:00:00-05:00", "{ student: ada, days: 2 }, { student: ada, days: 1 }", 9],
    ["2026-11-01T12:00:00-05:00", "{ student: ben, days: 1 }", 9],
  ])("work from %s, with the extensions [%s], gets %i", (time, extensions, score) => {
    const roster = "name,id,email\nada,01,ada@x\nben,02,"
    const collections = [collection("2026-12-01", [handedIn("ada", "10", time)])]

    expect(totalsOf({ roster, collections, settings: `${due}extensions: [${extensions}]` })).toEqual([score, 0])
  })

  test("an extension is for its projects only, and for a partner too", () => {
    const pair = { ...handedIn("ada", "10", "2026-11-01T12:00Z"), authors: [person("ada"), person("ben")] }
    const collections = [4, 5].map((project) => collection("2026-12-01", [pair], { project }))
    const settings = `projects: { 4: { due: 2026-10-31 23:59 }, 5: { due: 2026-10-31 23:59 } }
extensions: [{ student: ben, projects: [5], days: 1 }]`

    expect(totalsOf({ settings, collections })).toEqual([19, 19])
  })

  test("the best score after the penalty counts, and handing in the same files again costs nothing", () => {
    const collections = [
      collection("2026-12-01", [handedIn("ada", "9", "2026-10-30"), handedIn("ben", "7", "2026-10-30")]),
      collection("2026-12-02", [handedIn("ada", "10", "2026-11-03"), handedIn("ben", "10", "2026-11-03")]),
      collection("2026-12-03", [handedIn("ada", "9", "2026-11-05")]),
    ]

    expect(totalsOf({ settings: due, collections })).toEqual([9, 8])
  })
})

describe("with a repository", () => {
  const look = (time: string, submission: string, fetched = ["ada.git"]) =>
    collection(time, [entry("ada", submission, { repository: "ada.git" })], { fetched })

  test.each([
    ["the first look is days after the deadline", [look("2026-11-05", "10")], "pending"],
    ["the first look is a month after the closing date", [look("2026-12-08", "10")], "pending"],
    ["cron looks at 00:05", [look("2026-11-01T04:05Z", "10")], 10],
    ["a push is found within the grace", [look("2026-11-01T04:00Z", "5"), look("2026-11-01T04:05Z", "10")], 10],
    ["the project closed between two looks", [look("2026-11-01T04:00Z", "5"), look("2026-12-08", "10")], "pending"],
    [
      "the last look without it was before the deadline",
      [look("2026-10-31", "5"), look("2026-11-05", "10")],
      "pending",
    ],
    ["a look just after the deadline did not find it", [look("2026-11-01T04:00Z", "5"), look("2026-11-05", "10")], 9],
    [
      "that look reached only another repository",
      [look("2026-11-02", "5", ["ben.git"]), look("2026-11-05", "10")],
      "pending",
    ],
    [
      "a look after the closing date did not find it",
      [look("2026-10-31", "5"), look("2026-11-09", "5"), look("2026-11-10", "10")],
      5,
    ],
    ["worse work was pushed later", [look("2026-10-31", "10"), look("2026-11-05", "5")], 10],
  ])("if %s", (_, collections, score) => {
    expect(totalsOf({ settings: due, roster: "ada", collections })).toEqual([score])
  })

  test("work that first came by another route does not become late when it is pushed", () => {
    const collections = [
      look("2026-11-03", "5"),
      collection("2026-11-04", [entry("ada", "10")]),
      look("2026-11-05", "10"),
    ]
    const { rows } = gradebookOf({ settings: due, roster: "ada", collections })

    expect(rows[0]?.projects[0]?.submissions[1]?.arrival).toMatchObject({ by: "collection" })
  })

  test("--on-time does not outweigh a fetch that proves a push late", () => {
    const collections = [
      look("2026-11-01T04:00Z", "5"),
      { ...look("2026-11-05", "10"), isDeclaredOnTime: true } as const,
    ]
    expect(totalsOf({ settings: due, roster: "ada", collections })).toEqual([9])
  })

  test("the time of a collection does not accept the work on another branch", () => {
    const entries = [entry("ada", "5"), entry("ada", "9", { doubt: "other branch", branch: "fix" })]
    const settings = `${due}times: [{ collection: 2026-11-05, time: 2026-10-31 12:00 }]`
    expect(totalsOf({ settings, roster: "ada", collections: [collection("2026-11-05", entries)] })).toEqual(["pending"])
  })

  test("a void look still proves that a later push was late", () => {
    const collections = [look("2026-11-03", "5"), look("2026-11-05", "10")]
    const settings = `${due}void: [{ collection: 2026-11-03, reason: x }]`

    expect(totalsOf({ settings, roster: "ada", collections })).toEqual([8])
  })
})

describe("with downloads that have no times", () => {
  const collections = [
    collection("2026-11-09", [entry("ada", "5"), entry("ben", "8")], { isDeclaredOnTime: true }),
    collection("2026-11-16", [entry("ada", "10"), entry("ben", "8")]),
  ]

  test.each([
    ["", ["pending", 8]],
    ["times: [{ collection: 2026-11-16, time: 2026-11-01 12:00 }]", [9, 8]],
    ["times: [{ submission: 10, student: ada, time: 2026-10-30 12:00 }]", [10, 8]],
    ["times: [{ submission: 10, student: ada, time: 2026-11-15 12:00 }]", [5, 8]],
    ["void: [{ collection: 2026-11-16, reason: x }]", [5, 8]],
    ["void: [{ submission: 10, student: ada, reason: x }]", [5, 8]],
  ])("better work that turns up after the closing date, with the settings %j, gives %j", (more, totals) => {
    expect(totalsOf({ settings: due + more, collections })).toEqual(totals)
  })

  test.each([
    ["", 10],
    [due, "pending"],
    [`${due}times: [{ submission: 10, student: ada, time: 2026-11-01 12:00 }]`, 9],
  ])("work that Canvas marks as late, with the settings %j, gives %j", (settings, total) => {
    const late = collection("2026-11-03", [entry("ada", "10", { doubt: "marked late" })])
    expect(totalsOf({ settings, roster: "ada", collections: [late] })).toEqual([total])
  })

  test.each([
    ["nothing", {}, {}, "pending"],
    ["the instructor's word", {}, { isDeclaredOnTime: true }, 10],
    ["Canvas's word", { isNotMarkedLate: true }, {}, 10],
    ["the instructor's word against Canvas's", { doubt: "marked late" }, { isDeclaredOnTime: true }, "pending"],
  ] as const)("work that is first collected after the deadline, with %s", (_, ofEntry, ofCollection, total) => {
    const collections = [collection("2026-11-03", [entry("ada", "10", ofEntry)], ofCollection)]
    expect(totalsOf({ settings: due, roster: "ada", collections })).toEqual([total])
  })

  test("work that earns nothing needs no time", () => {
    const { rows } = gradebookOf({ settings: due, collections: [collection("2026-11-03", [entry("ada", "0")])] })
    expect(rows[0]?.projects[0]?.outcome).toEqual({ kind: "scored", score: 0 })
  })

  test("Canvas's word counts for another section, but not for what may be the next assignment", () => {
    const unmarked = (id: string, submission: string) => entry(person("", id), submission, { isNotMarkedLate: true })
    const collections = [
      collection("2026-11-02", [unmarked("1", "5")]),
      collection("2026-11-03", [unmarked("2", "8")]),
      collection("2026-11-09", [unmarked("1", "10")]),
    ]

    expect(totalsOf({ settings: due, roster: "name,id\nada,1\nben,2", collections })).toEqual(["pending", 8])
  })

  test("nor does it count for a student whose work was collected from elsewhere after the deadline", () => {
    const collections = [
      collection("2026-11-02", [entry("ada", "5")], { isDeclaredOnTime: true }),
      collection("2026-11-09", [entry(person("", "1"), "10", { isNotMarkedLate: true })]),
    ]
    expect(totalsOf({ settings: due, roster: "name,id\nada,1", collections })).toEqual(["pending"])
  })

  test("if the late download was collected first, a time for the other one makes its work punctual", () => {
    const late = collection("2026-11-09", [entry("ada", "10"), entry("ben", "8")])
    const punctual = collection("2026-11-10", [entry("ben", "8")])
    const times =
      "{ collection: 2026-11-09, time: 2026-11-01 12:00 }, { collection: 2026-11-10, time: 2026-10-31 12:00 }"

    expect(totalsOf({ settings: `${due}times: [${times}]`, collections: [late, punctual] })).toEqual([9, 8])
  })
})

describe("other exceptions", () => {
  const collections = [collection("2026-10-01", [entry("ada", "8"), entry("ben", "8")])]

  test.each([
    ["void: [{ submission: 8, student: ben, reason: copied }]", [8, 0]],
    ["projects: { 4: { dropped: [4a.9, 4a.10] } }", [10, 10]],
    ["scores: [{ student: ben, project: 4, score: 3 of 10, reason: x }]", [8, 3]],
    ["scores: [{ student: ben, project: 4, score: 3 of 10, reason: x }]\nprojects: { 4: { points: 20 } }", [16, 6]],
  ])("%j gives %j", (settings, totals) => {
    expect(totalsOf({ settings, collections })).toEqual(totals)
  })

  test("a submission without a result makes the score pending, and never lower", () => {
    const later = collection("2026-10-02", [entry("ada", "new")])
    expect(totalsOf({ collections: [...collections, later] })).toEqual(["pending", 8])
  })

  test("if two runs disagree, the score is pending", () => {
    const runs = [6, 7].map((passing) => ({ ...resultWith(passing), isolation: "bubblewrap" }) as const)
    expect(totalsOf({ roster: "ada\nben", collections, results: { 8: runs } })).toEqual(["pending", "pending"])
  })
})
