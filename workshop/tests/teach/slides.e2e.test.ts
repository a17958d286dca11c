/** Tests in a browser that each slide can be read, when its answer appears, and what is printed and published. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import type { Browser, Page } from "playwright-core"
import { afterAll, beforeAll, expect, test } from "vitest"
import { slideFiles } from "../../teach/slides/build.tsx"
import { deckNames, slidesOf, type Slide } from "../../teach/slides/decks.ts"
import { filesIn, type Files } from "../../lib/files.ts"
import { hasBrowser, browserTest, laptop, launchBrowser, openFile } from "../helpers/browser.ts"
import { makeFolder } from "../helpers/folder.ts"
import { expectSuccess, expectUsageError } from "../helpers/run-here.ts"

let browser: Browser
let files: Files

beforeAll(async () => {
  if (!hasBrowser) return

  files = await slideFiles(deckNames(), { hasNotes: true })
  browser = await launchBrowser()
})

afterAll(async () => {
  if (hasBrowser) await browser.close()
})

async function openDeck(name: string, query = ""): Promise<Page> {
  const page = await openFile(browser, files, `slides/${name}.html${query}`, { viewport: laptop })
  await page.locator(".reveal.ready, .pdf-page").first().waitFor()
  await page.evaluate("document.fonts.ready")
  return page
}

async function goToSlide(page: Page, index: number): Promise<void> {
  await page.evaluate(`location.hash = "#/${index}"`)
  await page.locator(".slides > section").nth(index).and(page.locator(".present")).waitFor()
}

/**
 * A script for the page. It lists the first element that reaches past the room for the slide's content. Elements that
 * appear in later steps are already laid out, so they count too.
 */
const overflowing = `(() => {
  const slide = document.querySelector("section.present")
  const room = slide.querySelector(".body") ?? slide // a handout has no body
  const edge = room.getBoundingClientRect()

  function overflows(element) {
    const { bottom, right } = element.getBoundingClientRect()
    return right > edge.right + 2 || bottom > edge.bottom + 2
  }

  const first = [...room.querySelectorAll(":not(aside, aside *)")].find(overflows)
  return first ? ["overflows: " + first.textContent.slice(0, 60)] : []
})()`

/**
 * A script for the page. A figure shrinks when the text leaves it too little room, so this lists the first label that
 * has become smaller than the 26 pixels that can be read from the back row.
 */
const tooSmall = `(() => {
  function isTooSmall(label) {
    const pixels = label.getScreenCTM().a * parseFloat(getComputedStyle(label).fontSize)
    return pixels < 26
  }

  const labels = document.querySelectorAll(".screens section.present svg text")
  const first = [...labels].find(isTooSmall)
  return first ? ["too small: " + first.textContent] : []
})()`

browserTest.for(deckNames())("each slide of %s fits at 1280x720, and is large enough to read", async (name) => {
  const page = await openDeck(name)

  // A log must be drawn, because its digits would run together into one number.
  const texts = await page.locator(".slides :is(p, li, td, text):not(aside *)").allTextContents()
  expect(texts.filter((text) => /\b\d \d\b/.test(text))).toEqual([])

  const found: string[] = []
  for (const [i, { deck, title }] of slidesOf(name).entries()) {
    if (deck !== name) continue // tested with its talk

    await goToSlide(page, i)
    const problems = await page.evaluate<string[]>(`[...${overflowing}, ...${tooSmall}]`)
    found.push(...problems.map((problem) => `${title} ${problem}`))
  }

  expect(found).toEqual([])
})

/** A slide with four pictures, then a question, and an answer with a fifth picture. */
const figure8 = { deck: "project-6", title: "Four elections, three servers" }

/** A script for the page. It lists what can be seen in the elements: pictures, a question and an answer. */
const visibleIn = (selector: string): string => `[...document.querySelectorAll("${selector}")].map((slide) =>
  [...slide.querySelectorAll(".pictures > svg, .question, .answer")]
    .filter((element) => element.checkVisibility({ opacityProperty: true, visibilityProperty: true }))
    .map((element) => element.ariaLabel?.slice(0, 3) ?? element.classList[0])
    .join(" + "),
)`

async function openSlide({ deck, title }: Pick<Slide, "deck" | "title">): Promise<Page> {
  const index = slidesOf(deck).findIndex((slide) => slide.title === title)
  expect(index, title).not.toBe(-1)

  const page = await openDeck(deck)
  await goToSlide(page, index)
  return page
}

browserTest("a question comes after the last picture, and its answer at the next click", async () => {
  const page = await openSlide(figure8)

  for (const expected of ["(a)", "(b)", "(c)", "(d)", "(d) + question", "n3  + question + answer"]) {
    expect(await page.evaluate(visibleIn("section.present"))).toEqual([expected])
    await page.keyboard.press("ArrowRight")
  }
})

browserTest(
  "a table shows its first column, fills in a row at each click, and only then has its question",
  async () => {
    const page = await openSlide({ deck: "project-10", title: "A message is a promise" })
    const shown = page.locator("section.present :is(td, .question)").filter({ visible: true })

    for (const expected of [3, 5, 7, 9, 10]) {
      expect(await shown.count()).toBe(expected)
      await page.keyboard.press("ArrowRight")
    }
  },
)

browserTest("the message that does the harm stands out, but only once the question is answered", async () => {
  const page = await openSlide({ deck: "project-7", title: "Shortcut A: first come, first served" })
  const colours = `new Set([...document.querySelectorAll("section.present .arrow")].map((arrow) =>
    getComputedStyle(arrow).stroke,
  )).size`

  const clicksUntilQuestion = 5
  for (let click = 0; click < clicksUntilQuestion; click++) await page.keyboard.press("ArrowRight")
  expect(await page.locator("section.present .question").isVisible()).toBe(true)
  expect(await page.evaluate(colours)).toBe(1)

  await page.keyboard.press("ArrowRight")
  expect(await page.evaluate(colours)).toBe(2)
})

browserTest("a printed talk has all its answers, and a page for each picture", async () => {
  const page = await openDeck(figure8.deck, "?view=print")
  const pages = await page.evaluate<string[]>(visibleIn(".pdf-page"))

  const questions = pages.filter((seen) => seen.includes("question"))
  expect(questions.filter((seen) => !seen.includes("answer"))).toEqual([])

  const pictures = ["(a)", "(b)", "(c)", "(d)", "n3 "]
  expect(pages.join()).toContain(pictures.map((picture) => `${picture} + question + answer`).join())
})

test("the part before a project is published with its answers, but without its notes or the other part", async () => {
  const site = makeFolder()
  await expectSuccess(`present project-6-before --save ${site}`, "project-6-before.html")

  const saved = filesIn("slides", site)
  expect(filesIn(".", site)).toHaveLength(saved.length)
  expect(saved.filter((path) => path.endsWith(".html"))).toEqual(["slides/project-6-before.html"])

  const text = readFileSync(join(site, "slides/project-6-before.html"), "utf8")
  expect(text).toContain("one crash would block every write")
  expect(text).not.toMatch(/^Note:|For you only|Figure 8|After project/m)
})

test("present takes a day's number, and lists the choices for anything that it doesn't know", async () => {
  await expectSuccess(`present 03 --save ${makeFolder()}`, "day-3.html")
  await expectUsageError("present 6", "project-1 to project-11")
})

test("a handout has the questions of a student's page, and their answers only in the notes", async () => {
  const textOf = async (hasNotes: boolean) =>
    String((await slideFiles(["handouts"], { hasNotes })).get("slides/handouts.html"))

  const withoutNotes = await textOf(false)
  expect(withoutNotes).toContain("n3 has a bug")
  expect(withoutNotes).not.toContain("t1 V13 v31 c3")
  expect(await textOf(true)).toContain("t1 V13 v31 c3")
})

browserTest("the slides ignore the messages of another site", async () => {
  const page = await openDeck("project-6")

  const goToFromOrigin = (index: number, origin: string) =>
    page.evaluate(`dispatchEvent(new MessageEvent("message", {
      origin: ${origin},
      data: JSON.stringify({ method: "slide", args: [${index}] }),
    }))`)
  const currentSlide = () => page.evaluate('[...document.querySelectorAll(".slides > section.past")].length')

  await goToFromOrigin(2, "origin")
  await goToFromOrigin(5, '"https://elsewhere.example"')

  expect(await currentSlide()).toBe(2)
})
