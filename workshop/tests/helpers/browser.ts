/** For tests that need a real browser. Without one, they are skipped. */
import { existsSync, readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { extname } from "node:path"
import { chromium, firefox, type Browser, type BrowserContextOptions, type Page } from "playwright-core"
import { expect, onTestFinished, test } from "vitest"
import type { Files } from "../../lib/files.ts"
import { browserPath } from "../../web/browser-path.ts"
import { hangTimeoutMs } from "./clone.ts"

export const hasBrowser = browserPath !== ""
if (!hasBrowser) console.warn("no browser: skipping the tests of pages (apt-get install chromium-headless-shell)")

export const browserTest = test.skipIf(!hasBrowser)

/** A test's page lives for seconds, so V8's best compiler would take more time than it saves, above all for esbuild. */
const compilesQuickly = "--js-flags=--liftoff-only --no-turbofan --min-semi-space-size=32"

export const launchBrowser = (): Promise<Browser> =>
  chromium.launch({ executablePath: browserPath, args: ["--no-sandbox", "--disable-gpu", compilesQuickly] })

const firefoxPath = "/usr/bin/firefox-esr"
export const hasFirefox = existsSync(firefoxPath)

/** Playwright drives Debian's own Firefox through WebDriver BiDi. */
export const launchFirefox = (): Promise<Browser> =>
  firefox.launch({ channel: "moz-firefox", executablePath: firefoxPath })

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8")

/**
 * Returns the accessibility problems that axe finds in a page.
 * @param rule  the only one of axe's rules to check. By default, it checks all
 */
export async function accessibilityProblems(page: Page, rule?: string): Promise<unknown> {
  const hasAxe = await page.evaluate<boolean>("'axe' in window")
  if (!hasAxe) await page.evaluate(axe)

  // Describing each element that passes would take axe longer than the checks do.
  const options = JSON.stringify({ resultTypes: ["violations"], runOnly: rule })
  return await page.evaluate(
    `axe.run(${options}).then(({ violations }) => violations.map(({ id, nodes }) => id + " " + nodes[0].html))`,
  )
}

export const phone = { width: 390, height: 844 }
export const laptop = { width: 1280, height: 720 }

const contentTypes: Readonly<Record<string, string>> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
}

/** Opens one of these files as if a site had them, until the test ends. */
export async function openFile(
  browser: Browser,
  files: Files,
  path: string,
  options: BrowserContextOptions,
): Promise<Page> {
  const page = await browser.newPage({ reducedMotion: "reduce", ...options })
  onTestFinished(() => page.close())
  page.setDefaultTimeout(hangTimeoutMs)
  page.on("pageerror", (error) => expect.soft(error).toBeUndefined())

  await page.route("http://site.example/**", (route) => {
    const name = new URL(route.request().url()).pathname.slice(1)
    return route.fulfill({
      body: Buffer.from(files.get(name) ?? ""),
      contentType: contentTypes[extname(name)] ?? "font/woff2",
    })
  })

  await page.goto(`http://site.example/${path}`)
  return page
}

/**
 * Returns a script for a page. It lists the elements that are not wholly in the window, or that the fixed bar of
 * buttons (`#controls`) covers.
 */
export function outOfSightScript(selector: string): string {
  return `[...document.querySelectorAll(${JSON.stringify(selector)})]
    .filter((element) => {
      const { top, bottom, left, right, height } = element.getBoundingClientRect()
      const isShown = height > 0 && element.checkVisibility()
      const isOutside = top < -1 || left < -1 || bottom > innerHeight + 1 || right > innerWidth + 1

      const atLowerEdge = document.elementFromPoint((left + right) / 2, bottom - 3)
      const isCovered = atLowerEdge?.closest("#controls")?.contains(element) === false

      return isShown && (isOutside || isCovered)
    })
    .map((element) => element.outerHTML.slice(0, 100))`
}

/** WCAG's minimum for the size of a target. */
const minControlPixels = 24

/** A script for a page. It lists the controls that are too small for a finger. */
export const smallControlsScript = `[...document.querySelectorAll("button, summary, select, .button")]
  .filter((control) => control.checkVisibility())
  .filter((control) => Math.min(control.offsetWidth, control.offsetHeight) < ${minControlPixels})
  .map((control) => control.outerHTML)`
