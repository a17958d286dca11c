/** Tests that Back, a reload and a new visit return to where the reader was, in Chromium and in Firefox. */
import type { Browser, BrowserContext, Page } from "playwright-core"
import { afterAll, describe, expect, onTestFinished, test } from "vitest"
import { memoize } from "../../lib/memoize.ts"
import { EditorPage, withhold } from "../editor/editor-page.ts"
import { hostSite } from "../editor/hosted-site.ts"
import { atExperiment, logFile } from "../editor/student-work.ts"
import { hasBrowser, hasFirefox, laptop, launchBrowser, launchFirefox, phone } from "../helpers/browser.ts"
import { hangTimeoutMs } from "../helpers/clone.ts"
import { weeklyIf } from "../helpers/weekly.ts"

const site = await hostSite(afterAll)
const lesson = `${site}projects/06-consensus/`
const untilItHangs = { timeout: hangTimeoutMs }

const started: Browser[] = []
afterAll(() => Promise.all(started.map((browser) => browser.close())))

const start = memoize(async (launch: () => Promise<Browser>) => {
  const browser = await launch()
  started.push(browser)
  return browser
})

const setups = [
  { name: "Chromium", launch: launchBrowser, viewport: laptop, isInstalled: hasBrowser },
  { name: "Chromium on a phone", launch: launchBrowser, viewport: phone, isInstalled: hasBrowser },
  { name: "Firefox", launch: launchFirefox, viewport: laptop, isInstalled: hasFirefox },
]

describe.each(setups)("in $name", ({ name, launch, viewport, isInstalled }) => {
  const options = { ...weeklyIf(name !== "Chromium"), skip: !isInstalled }

  async function newVisitor(): Promise<BrowserContext> {
    const visitor = await (await start(launch)).newContext({ viewport })
    visitor.setDefaultTimeout(hangTimeoutMs)
    onTestFinished(() => visitor.close())
    return visitor
  }

  async function visit(visitor: BrowserContext, address: string): Promise<Page> {
    const page = await visitor.newPage()
    await page.goto(address)
    await page.waitForFunction("document.querySelector('#app').__vue_app__ !== undefined")
    await page.evaluate("document.fonts.ready.then(() => true)")
    return page
  }

  test("a lesson keeps its paragraph and its answers, and offers that step on the next visit", options, async () => {
    const visitor = await newVisitor()
    const page = await visit(visitor, lesson)
    for (const i of [0, 1]) await page.locator(".vp-doc summary").nth(i).click()

    const link = page.locator('h2[id^="step-5"] ~ p a[href*=".html"]').first()
    await link.evaluate((element: { scrollIntoView(options: object): void }) =>
      element.scrollIntoView({ block: "center" }),
    )
    await expect.poll(() => page.evaluate("location.hash"), untilItHangs).toMatch(/^#step-5/)
    const step = await page.evaluate<string>("location.hash")

    const place = async () => [
      Math.round((await link.boundingBox())?.y ?? 0),
      await page.locator("details[open]").count(),
    ]
    const before = await place()
    expect(before[1]).toBe(2)

    await link.click()
    await link.waitFor({ state: "detached" })
    await page.evaluate("history.back()")
    await expect.poll(place, untilItHangs).toEqual(before)

    await page.reload()
    await expect.poll(place, untilItHangs).toEqual(before)
    await page.close()

    for (const address of [lesson, site]) {
      const offer = (await visit(visitor, address)).locator(".continue a")
      expect(await offer.getAttribute("href")).toBe(new URL(lesson).pathname + step)
    }
  })

  test("Back in the lab returns to one's own run", options, async () => {
    const page = await (await newVisitor()).newPage()
    await page.goto(`${site}lab/index.html`)
    await page.getByRole("button", { name: "Stop n3" }).click()
    await page.getByRole("button", { name: "Start n3" }).waitFor()

    await page.locator("#open-scenes").click()
    await page.getByRole("link", { name: "From three servers to five" }).click()
    await page.locator("#verdict", { hasText: "Scene" }).waitFor()

    await page.evaluate("history.back()")
    await page.getByRole("button", { name: "Start n3" }).waitFor()
  })

  test("the editor keeps the work and the open counterexample through a reload", options, async () => {
    const visitor = await newVisitor()
    const loadsEverything = name !== "Chromium" // in which the editor's own tests do that
    if (!loadsEverything) await withhold(visitor, "types-worker.js")

    const editor = await EditorPage.open(visitor, `${site}editor/#4`)
    await (loadsEverything ? editor.waitUntilLoaded() : editor.verdict())
    expect(await editor.runCommand("Run search")).toContain("Write steps 1 to 4 of project 4 first")

    await editor.write(atExperiment("4/replace-the-rest")[logFile] ?? "")
    await editor.page.getByText("Steps 1 to 4 are done").first().waitFor({ state: "attached" })
    await editor.press("Run again")
    await editor.page.locator("#output", { hasNotText: "Write steps" }).waitFor()
    expect(await editor.output()).toMatch(/^✘/)

    await editor.press("See it in the lab")
    await editor.frame("The lab").locator(".verdict-card.bad").first().waitFor()

    await editor.page.reload()
    await editor.frame("The lab").locator(".verdict-card.bad").first().waitFor()
  })
})
