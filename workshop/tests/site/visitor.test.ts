/** Tests that the built website tells a visitor what it is, and leads them to the editor. */
import type { Page, ViewportSize } from "playwright-core"
import { expect, test } from "vitest"
import { siteWithVisitors } from "../editor/visitors.ts"
import { browserTest, laptop, outOfSightScript, phone } from "../helpers/browser.ts"
import { hangTimeoutMs } from "../helpers/clone.ts"

const smallPhone = { width: 360, height: 640 }
const introduction = "docs/learn/introduction.html"
const { site, newVisitor } = await siteWithVisitors()

async function visit(path: string, viewport: ViewportSize = laptop): Promise<Page> {
  const page = await (await newVisitor({ viewport })).newPage()

  await page.goto(site + path)
  await page.waitForFunction("Boolean(document.querySelector('#site') ?? document.querySelector('#app')?.__vue_app__)")
  await page.evaluate("document.fonts.ready")
  return page
}

browserTest.for([smallPhone, phone, laptop])(
  "at $width pixels, the first screen offers a course and the editor",
  async (viewport) => {
    const page = await visit("", viewport)

    expect(await page.locator("#lead").innerText()).toMatch(/free course you implement Raft.*introduction/)
    expect(await page.locator(".editor-link a:visible").innerText()).toBe("Write Raft in your browser")
    expect(await page.evaluate(outOfSightScript("#lead, .editor-link"))).toEqual([])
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
  expect(await mainTextOf(introduction)).toMatch(/Where to go from here.*Write Raft in your browser.*npm start/s)
})

const pagesWithNavigation = [
  "index.html",
  introduction,
  "lab/index.html#scene=what-is-proved",
  "lab/play.html",
  "lab/traffic-light.html",
]

browserTest.for(pagesWithNavigation)("the navigation of %s fits, and leads to the editor", async (path) => {
  const page = await visit(path)

  for (const width of [768, 960, 1200, laptop.width]) {
    await page.setViewportSize({ ...laptop, width })
    await expect
      .poll(() => page.evaluate(outOfSightScript("header :is(a, button)")), { timeout: hangTimeoutMs })
      .toEqual([])
  }

  await page.getByRole("link", { name: "Editor", exact: true }).click()
  await page.locator("#editor").waitFor()
})
