/** Tests that the built website tells a visitor what it is, and leads them to the editor. */
import type { BrowserContext, Page } from "playwright-core"
import { expect, test } from "vitest"
import { EditorPage, withhold } from "../editor/editor-page.ts"
import { finishedLog, logFile } from "../editor/student-work.ts"
import { siteWithVisitors } from "../editor/visitors.ts"
import { browserTest, laptop, outOfSightScript, phone } from "../helpers/browser.ts"
import { hangTimeoutMs } from "../helpers/clone.ts"

const introduction = "docs/learn/introduction.html"
const { site, newVisitor } = await siteWithVisitors()

async function visit(visitor: BrowserContext, path: string): Promise<Page> {
  const page = await visitor.newPage()

  await page.goto(site + path)
  await page.waitForFunction("Boolean(document.querySelector('#site') ?? document.querySelector('#app')?.__vue_app__)")
  await page.evaluate("document.fonts.ready")
  return page
}

browserTest("the front page's first screen has one first thing to do, three ways in, and few words", async () => {
  const page = await visit(await newVisitor({ viewport: phone }), "")

  for (const viewport of [phone, laptop]) {
    await page.setViewportSize(viewport)

    expect(await page.locator("#lead").innerText()).toMatch(
      /^Build Raft.*consensus.*course.*projects.*five-day.*class/s,
    )
    expect(await page.locator(".first-thing a").getAttribute("href")).toContain(introduction)
    await expect.poll(() => page.evaluate(outOfSightScript("#lead")), { timeout: hangTimeoutMs }).toEqual([])
  }

  const words = (await page.locator("#lead").innerText()).split(/\s+/)
  expect(words.length).toBeLessThan(80)
})

browserTest.for(["light", "dark"] as const)(
  "the front page shows only the screenshots for the %s theme",
  async (colorScheme) => {
    const page = await visit(await newVisitor({ colorScheme }), "")
    const files = await page.evaluate<string[]>(
      "[...document.images].filter((it) => it.checkVisibility()).map((it) => it.src)",
    )

    expect(files).toHaveLength(2)
    for (const file of files) expect(file.includes("-dark"), file).toBe(colorScheme === "dark")
  },
)

async function mainTextOf(path: string): Promise<string> {
  const html = await (await fetch(site + path)).text()
  const [main] = /<main.*<\/main>/s.exec(html) ?? expect.fail(`${path} has no main element`)
  return main.replaceAll(/<[^>]*>/g, "")
}

test.for(["index.html", introduction])("%s has no command for what is one click away", async (path) => {
  expect(await mainTextOf(path)).not.toMatch(/workshop (book|lab|play)|publish/)
})

test("the introduction's last section offers the editor before the terminal", async () => {
  expect(await mainTextOf(introduction)).toMatch(/Where to go from here.*browser.*npm start/s)
})

const pagesWithNavigation = [
  "index.html",
  "projects/04-the-log/",
  "lab/index.html#scene=what-is-proved",
  "lab/play.html",
  "lab/traffic-light.html",
]

browserTest("each kind of page has a navigation that fits, and loads nothing of the editor until a click", async () => {
  // This visitor has used the editor before.
  const visitor = await newVisitor()
  await withhold(visitor, "worker.js")
  await EditorPage.open(visitor, `${site}editor/editor.css`, { [logFile]: finishedLog })

  let requested: string[] = []
  visitor.on("request", (request) => requested.push(request.url()))

  for (const path of pagesWithNavigation) {
    requested = []
    const page = await visit(visitor, path)

    for (const width of [768, 960, 1200, laptop.width]) {
      await page.setViewportSize({ ...laptop, width })
      await expect
        .poll(() => page.evaluate(outOfSightScript("header :is(a, button)")), { timeout: hangTimeoutMs, message: path })
        .toEqual([])
    }
    expect(
      requested.filter((url) => url.includes("/editor/")),
      path,
    ).toEqual([])

    await page.getByRole("link", { name: "Editor", exact: true }).click()
    await page.locator('#editor #site [aria-current="page"]', { hasText: "Editor" }).waitFor()
    await page.close()
  }
})
