/** For tests that need a real browser. Without one, they are skipped. */
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { chromium, type Browser, type Page } from "playwright-core"
import { test } from "vitest"
import { browserPath } from "../../web/browser-path.ts"

export const hasBrowser = browserPath !== ""
if (!hasBrowser) console.warn("no browser: skipping the tests of pages (apt-get install chromium-headless-shell)")

export const inBrowser = test.skipIf(!hasBrowser)

export const launchBrowser = (): Promise<Browser> =>
  chromium.launch({ executablePath: browserPath, args: ["--no-sandbox", "--disable-gpu"] })

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8")

/** Returns the accessibility problems that axe finds in a page. */
export async function accessibilityProblems(page: Page): Promise<unknown> {
  await page.evaluate(axe)
  return await page.evaluate(
    "axe.run().then(({ violations }) => violations.map(({ id, nodes }) => id + ' ' + nodes[0].html))",
  )
}
