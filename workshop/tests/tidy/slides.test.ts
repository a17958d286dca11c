/** Checks the form and the timing of the talks and the days. `teach/slides.e2e.test.ts` looks at them in a browser. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { stages } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { deckNames, partNames, slidesOf, withoutNotes, type Slide } from "../../teach/slides/decks.ts"
import { parseGroupStep } from "../../teach/slides/group-lines.ts"
import { parseHead, parseStep } from "../../teach/slides/message-lines.ts"
import { inOrder, sectionOf } from "../helpers/text.ts"

const days = [0, 1, 2, 3, 4].map((day) => `day-${day}`)
const talks = deckNames().filter((name) => !days.includes(name) && name !== "handouts")

/** Every slide that is shown on a screen, once. */
const slides = [...days, ...talks].flatMap((name) => slidesOf(name).filter(({ deck }) => deck === name))

const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")
const shownText = ({ text }: Slide): string => withoutNotes(text)
const minutesOf = (part: readonly Slide[]): number => part.reduce((sum, { minutes }) => sum + minutes, 0)
const locationsOf = (found: readonly Slide[]): string[] => found.map(({ deck, title }) => `${deck}: ${title}`)

/** The text of each code block in that language, such as `messages`. */
const blocksIn = (text: string, language: string): readonly string[] =>
  text.match(new RegExp(`(?<=\`\`\`${language}\n)[^]*?(?=\n\`\`\`)`, "g")) ?? []

/** The slides that a text names, as in “Kill the leader” (13 min), but that the deck doesn't have. */
function misquotedSlides(text: string, deck: string): readonly string[] {
  const quoted = text.match(/“[^”]+” \(\d+ min\)/g) ?? []
  const existing = slidesOf(deck).map(({ title, minutes }) => `“${title}” (${minutes} min)`)
  return quoted.filter((slide) => !existing.includes(slide))
}

test.for(stages)("the talk on project $n leads to a bet, and then from its result to a rule", ({ n }) => {
  const before = slidesOf(`project-${n}-before`)
  const after = slidesOf(`project-${n}-after`)
  expect([...before, ...after]).toEqual(slidesOf(`project-${n}`))

  expect(before.at(-1)?.text).toContain("> **Bet.**")
  expect(after.at(-1)?.text).toContain("> **Rule.**")
})

test("a question has an answer on its slide, and a bet has one only in the notes", () => {
  const questions = slides.filter((slide) => /^> (?!\*\*(Bet|Rule)\.)/m.test(shownText(slide)))
  const bets = slides.filter((slide) => shownText(slide).includes("> **Bet.**"))
  const hasAnswer = (slide: Slide): boolean => shownText(slide).includes("<details><summary>Answer</summary>")

  expect(locationsOf(questions.filter((slide) => !hasAnswer(slide)))).toEqual([])
  expect(locationsOf(bets.filter((slide) => hasAnswer(slide) || !slide.text.includes("For you only:")))).toEqual([])
})

test("each line of a sequence of messages is valid, and the last one is a state", () => {
  for (const { title, text } of slides) {
    const [head, ...steps] = blocksIn(text, "messages").flatMap((block) => block.split("\n"))
    if (head === undefined) continue

    expect(head, title).toMatch(/^[\w ]*(\[[\w ]+\])?[\w ]*$/)
    for (const event of steps.flatMap(parseStep)) {
      const servers = event.kind === "local" ? [event.from] : [event.from, event.to]
      expect(parseHead(head).names, event.label).toEqual(expect.arrayContaining(servers))
    }
    expect(steps.at(-1), title).toMatch(/^(! )?\w+: /)
  }
})

test("each step of a figure of groups has valid servers, and at most two rings around them", () => {
  const blocks = slides.flatMap(({ text }) => blocksIn(text, "groups"))

  for (const { caption, servers, rings } of blocks.flatMap((block) => block.split("\n\n")).map(parseGroupStep)) {
    const ids = servers.map(({ id }) => id)
    expect(ids, caption).not.toContain("")
    expect(ids, caption).toEqual(expect.arrayContaining(rings.flatMap(({ first, last }) => [first, last])))
    expect(rings.length, caption).toBeLessThanOrEqual(2)

    const backwards = rings.filter(({ first, last }) => ids.indexOf(first) > ids.indexOf(last))
    expect(backwards, caption).toEqual([])
  }
})

test("a comment on a slide is the marker row-by-row, and follows a table or a list", () => {
  const marker = /^(\||-|\d\.) .*\n\n<!-- \.element: class="row-by-row" -->$/gm
  const hasOtherComment = (slide: Slide): boolean => shownText(slide).replace(marker, "").includes("<!--")

  expect(locationsOf(slides.filter(hasOtherComment))).toEqual([])
})

test.for([4, 5, 6, 7])("after project %i, a message's fields come with steps from “Raft on one page”", (n) => {
  const withFields = slidesOf(`project-${n}-after`).filter(({ text }) => text.includes("```fields"))
  const steps = withFields.flatMap((slide) => shownText(slide).match(/(?<=\*\*)[A-Z][^*]+?(?=[.:]?\*\*)/g) ?? [])
  const page = read("docs/reference/raft-on-one-page.md")

  expect(steps).not.toEqual([])
  expect(steps.filter((step) => !page.includes(`**${step}`))).toEqual([])
})

test("no title is used twice in the talks, and the five days show no slide twice", () => {
  const repeated = (texts: readonly string[]) => texts.filter((text, i) => texts.indexOf(text) !== i)

  expect(repeated(talks.flatMap(slidesOf).map(({ title }) => title))).toEqual([])
  expect(repeated(locationsOf(days.flatMap(slidesOf)))).toEqual([])
})

test("a talk says nothing about the workshop's timetable, since it serves a semester too", () => {
  const timetable = /\b(day [0-4]|\d\d:00|this (morning|afternoon)|tomorrow|yesterday)\b/i
  expect(locationsOf(talks.flatMap(slidesOf).filter(({ text }) => timetable.test(text)))).toEqual([])
})

test("the notes of every slide begin with its minutes", () => {
  expect(locationsOf(slides.filter(({ minutes }) => minutes === 0))).toEqual([])
})

test.for(talks)("%s takes at most 90 minutes", (talk) => {
  expect(minutesOf(slidesOf(talk))).toBeLessThanOrEqual(90)
})

test.for(days)("%s has three hours, each of which begins with a title slide of its own", (day) => {
  const hours: Slide[][] = []
  for (const slide of slidesOf(day)) {
    if (slide.deck === day && slide.title === slide.part) hours.push([])
    hours.at(-1)?.push(slide)
  }

  expect(hours.map(minutesOf)).toEqual([60, 60, 60])
})

test.for(days)("the page of %s says what to skip in each hour, with the slides' titles and minutes", (day) => {
  const section = sectionOf(read(`docs/teach/days/${day}.md`), "If the class is behind")
  expect(section).toMatch(inOrder(/09:00/, /12:00/, /16:00/))

  expect(misquotedSlides(section, day)).toEqual([])
})

test.for(talks)("the notes of %s say what to leave out, with the slides' titles and minutes", (talk) => {
  const titleSlides = slidesOf(talk).filter(({ title, part }) => title === part)

  for (const { text } of titleSlides) {
    expect(text).toContain("If time is short")
    expect(misquotedSlides(text, talk)).toEqual([])
  }
})

test.for(talks)("the list of talks has the minutes of %s", (talk) => {
  const parts = partNames().filter((name) => name.startsWith(`${talk}-`))
  const expected = (parts.length > 0 ? parts : [talk]).map((name) => `${minutesOf(slidesOf(name))} min`)

  const rows = read("docs/teach/talks.md").split("\n")
  expect(rows.find((row) => row.includes(`(slides/${talk}.md)`))?.match(/\d+ min/g)).toEqual(expected)
})

test("the semester has every talk once, and at most 100 minutes of them in a week", () => {
  const rows = read("docs/teach/semester.md").match(/^\|.*/gm) ?? []
  const weeks = rows.map((row) => [...(row.match(/(?<=`)[\w-]+(?=`)/g) ?? [])])
  expect(weeks.flat().toSorted()).toEqual(talks.toSorted())

  const isAfterProject = ({ part }: Slide): boolean => part.startsWith("After")
  const minutesByWeek = weeks.map((names, i) => {
    const finished = (weeks[i - 1] ?? []).flatMap(slidesOf).filter(isAfterProject)
    const begun = names.flatMap(slidesOf).filter((slide) => !isAfterProject(slide))
    return minutesOf([...finished, ...begun])
  })
  expect(Math.max(...minutesByWeek)).toBeLessThanOrEqual(100)
})

test("the live-coding examples make the first test pass", () => {
  const unindentedDiff = read("tests/verification/first-steps.diff").replaceAll(/^\+ */gm, "+").split("\n")

  const liveCoding = slides.filter(({ title }) => title === "The first test, together")
  expect(liveCoding).toHaveLength(days.length)

  for (const { text } of liveCoding) {
    const code = /```ts\n([^]*?)\n```/.exec(text)?.[1] ?? expect.fail(`no code in ${text}`)
    for (const line of code.split("\n")) expect(unindentedDiff).toContain(`+${line.trim()}`)
  }
})
