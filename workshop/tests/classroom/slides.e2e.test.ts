import type { Browser, Frame } from "playwright-core"
import { afterAll, beforeAll, expect, test } from "vitest"
import { deckNames, slideFiles } from "../../classroom/slides/build.ts"
import { staticLabFiles } from "../../lab/lab-files.ts"
import type { Files } from "../../lib/files.ts"
import { hasBrowser, inBrowser, laptop, launchBrowser, openFile, outOfSight } from "../helpers/browser.ts"
import { Clone } from "../helpers/clone.ts"

const clone = new Clone()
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
 * Runs in the page: what reaches past the slide's edge, or under the question at its bottom. Later steps already have
 * their places.
 */
const overflowing = `document.fonts.ready.then(() => {
  const slide = document.querySelector("section.present")
  const [edge, question] = [slide.getBoundingClientRect(), slide.querySelector(":scope > blockquote")]
  const limit = question && getComputedStyle(question).position === "absolute" ? question.getBoundingClientRect().top : edge.bottom
  return [...slide.querySelectorAll(":not(aside, aside *, p:has(iframe))")].filter((each) => {
    const { bottom, right } = each.getBoundingClientRect()
    return right > edge.right + 1 || bottom > (question?.contains(each) ? edge.bottom : limit) + 1
  }).slice(0, 1).map((each) => location.hash + " " + each.outerHTML.slice(0, 80))
})`

/** Goes through a scene's notes as a presenter would. */
async function overflowingInScene(frame: Frame): Promise<readonly string[]> {
  const found = new Array<string>()
  const next = frame.locator("[data-walk], [data-guess], [data-raft=solutions]").first()
  await next.waitFor()
  await frame.evaluate("document.fonts.ready")

  for (;;) {
    found.push(...(await frame.evaluate<string[]>(outOfSight(".board, #story p, #dock button"))))
    if ((await next.count()) === 0) return found

    await next.click()
    await frame.locator("body[aria-busy=false]").waitFor()
  }
}

inBrowser.for(deckNames())("no slide of %s overflows at 1280x720", async (name) => {
  const page = await openFile(browser, files, `slides/${name}.html`, { viewport: laptop })
  await page.locator(".reveal.ready").waitFor()
  const found: string[] = []

  for (const [i, slide] of (await page.locator(".slides > section").all()).entries()) {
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
  await clone.prints("present 3 --save saved", 0, "day-3.html")
})
