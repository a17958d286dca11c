/** Tests in a browser that everything on each slide fits on the screen. */
import type { Browser, Frame } from "playwright-core"
import { afterAll, beforeAll, expect, test } from "vitest"
import { deckNames, slideFiles } from "../../teach/slides/build.tsx"
import { staticLabFiles } from "../../pages/lab/lab-files.ts"
import type { Files } from "../../lib/files.ts"
import { hasBrowser, browserTest, laptop, launchBrowser, openFile, outOfSightScript } from "../helpers/browser.ts"
import { makeFolder } from "../helpers/folder.ts"
import { expectSuccess } from "../helpers/run-here.ts"

let browser: Browser
let files: Files

beforeAll(async () => {
  if (!hasBrowser) return

  files = new Map([...(await slideFiles()), ...(await staticLabFiles())])
  browser = await launchBrowser()
})

afterAll(async () => {
  if (hasBrowser) await browser.close()
})

/**
 * A script for the page. It lists the first element that reaches past the slide's edge, or under the question at its
 * bottom. Elements that appear in later steps are already laid out, so they count too.
 */
const overflowing = `document.fonts.ready.then(() => {
  const slide = document.querySelector("section.present")
  const edge = slide.getBoundingClientRect()

  const question = slide.querySelector(":scope > blockquote")
  const isQuestionAtBottom = question && getComputedStyle(question).position === "absolute"
  const contentBottom = isQuestionAtBottom ? question.getBoundingClientRect().top : edge.bottom

  function overflows(element) {
    const { bottom, right } = element.getBoundingClientRect()
    const maxBottom = question?.contains(element) ? edge.bottom : contentBottom
    return right > edge.right + 1 || bottom > maxBottom + 1
  }

  const first = [...slide.querySelectorAll(":not(aside, aside *, p:has(iframe))")].find(overflows)
  return first ? [location.hash + " " + first.outerHTML.slice(0, 80)] : []
})`

/** Goes through a scene's notes as a presenter would. */
async function overflowingInScene(frame: Frame): Promise<readonly string[]> {
  const found = new Array<string>()
  const position = frame.locator(".position span")
  await position.waitFor()
  await frame.evaluate("document.fonts.ready")

  for (;;) {
    found.push(...(await frame.evaluate<string[]>(outOfSightScript("#verdict, .server, .note, #transport button"))))

    const before = await position.innerText()
    if (/^step (\d+) of \1$/.test(before)) return found

    await frame.locator("#play").click()
    await frame.locator("[data-playback=paused] .position span", { hasNotText: before }).waitFor()
  }
}

browserTest.for(deckNames())("no slide of %s overflows at 1280x720, or has a log as digits", async (name) => {
  const page = await openFile(browser, files, `slides/${name}.html`, { viewport: laptop })
  await page.locator(".reveal.ready").waitFor()

  // A log must be drawn, because its digits would run together into one number.
  const texts = await page.locator(".slides :is(p, li, td, text):not(aside *)").allTextContents()
  expect(texts.filter((text) => /\b\d \d\b/.test(text))).toEqual([])

  const found: string[] = []
  const slides = await page.locator(".slides > section").all()

  for (const [i, slide] of slides.entries()) {
    await page.evaluate(`location.hash = "#/${i}"`)
    await slide.and(page.locator(".present")).waitFor()
    found.push(...(await page.evaluate<string[]>(overflowing)))

    const [embedded] = await slide.locator("iframe").elementHandles()
    const frame = await embedded?.contentFrame()
    if (frame) found.push(...(await overflowingInScene(frame)))
  }

  expect(found).toEqual([])
})

test("present takes a day's number", async () => {
  await expectSuccess(`present 3 --save ${makeFolder()}`, "day-3.html")
})

test.for([
  { name: "handouts", question: "n3 has a bug", answer: "t1 V13 v31 c3" },
  { name: "day-2", question: "Do four servers survive", answer: "A majority of four is three" },
])("$name has the questions of a student's page, and their answers only in the notes", async (deck) => {
  const path = `slides/${deck.name}.html`
  const withoutNotes = String((await slideFiles([deck.name], false)).get(path))

  expect(withoutNotes).toContain(deck.question)
  expect(withoutNotes).not.toContain(deck.answer)
  expect(String(files.get(path))).toContain(deck.answer)
})
