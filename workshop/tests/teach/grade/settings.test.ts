/** Tests that a wrong setting gets an error with its line. Line 1 has the time zone: see `gradebookOf`. */
import { expect, test } from "vitest"
import { parseSettings } from "../../../teach/grade/settings/settings.ts"
import { collection, entry, gradebookOf } from "../../helpers/course.ts"

const due = "projects:\n  4: { due: 2026-10-31 23:59 }\n"
const score = "  - { student: ada, project: 4, score: 8 of 10, reason: x }\n"

test.each([
  ["seeds: 1\nseeds: 2", '3: "seeds" is set twice'],
  ["seeds: 1\nbonus: 5", "3: bonus: there is no such setting"],
  ["late:\n  maxPercent: 50\n  grace: 15", "4: grace: there is no such setting; here you can set percentPerDay and"],
  ["late:\n  maxPercent: 150", "3: maxPercent: expected a number from 0 to 100"],
  ["projects:\n  4: {}\n  12: {}", "4: 12: expected projects from 1 to 11"],
  ["projects:\n  4:\n    due: 2026-10-31", "4: due: expected a time such as"],
  ["projects:\n  4:\n    due: 2026-11-01 01:30", "4: due: expected a time such as"],
  ["projects:\n  4: { due: 2026-11-09 12:00, closes: 2026-11-08 12:00 }", '3: 4: "closes" must not be before'],
  [`${due}extensions:\n  - { student: ada }`, '5: extensions: expected either "days" or "until"'],
  [`${due}extensions:\n  - { student: ada, projects: [6], days: 1 }`, "5: extensions: this extension has no effect"],
  [`${due}extensions:\n  - { student: ada, until: 2026-10-01 12:00 }`, "5: extensions: this extension has no effect"],
  [`${due}extensions:\n  - days: 1\n    student: cy`, "6: student: nobody in roster.csv"],
  [`${due}extensions:\n  - { student: Bo, days: 1 }`, '5: student: "Bo" could be Bo (2) and Bo (3)'],
  [`scores:\n${score.replace("8 of 10", "8")}`, "3: score: expected a score with its scale"],
  [`scores:\n${score.replace("8 of", "80 of")}`, "3: score: expected at most the full points"],
  [`scores:\n${score.replace("4", "5")}`, "3: project: project 5 has not been collected"],
  [`scores:\n${score}${score.replace("ada", "1")}`, "4: scores: an earlier line is about the same thing"],
  ["void:\n  - { collection: 4-abc, reason: x }", "3: collection: there is no collection 4-abc"],
  ["void:\n  - { submission: 8, student: 2, reason: x }", "3: submission: 2 has not handed in 8"],
  ["trusted:\n  - 8\n  - ada", "4: trusted: there is no submission ada"],
  ["aliases:\n  laptop: cy", "3: laptop: nobody in roster.csv"],
])("%j is refused at course.yaml:%s", (settings, error) => {
  const roster = "name,id\nada,1\nBo,2\nBo,3"
  const collections = [collection("2026-10-01", [entry("ada", "8")])]

  expect(() => gradebookOf({ settings, roster, collections })).toThrow(`course.yaml:${error}`)
})

test("the time zone must be there, and be known", () => {
  expect(() => parseSettings("a.yaml", "")).toThrow("a.yaml:1: timeZone: expected the course's time zone")
  expect(() => parseSettings("a.yaml", "\ntimeZone: Berlin")).toThrow("a.yaml:2: timeZone: expected a time zone")
})
