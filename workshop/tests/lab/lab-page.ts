/** Opens the lab in a browser, and finds things on its page. */
import type { Browser, BrowserContextOptions, Page } from "playwright-core"
import { afterAll, beforeAll, expect, onTestFinished } from "vitest"
import type { Files } from "../../lib/files.ts"
import { staticLabFiles } from "../../lab/lab-files.ts"
import { hasBrowser, laptop, launchBrowser, openFile } from "../helpers/browser.ts"
import { hangTimeoutMs } from "../helpers/clone.ts"

/** Starts a browser for the tests of a file, and builds the lab as the website has it. */
export function useBrowser() {
  let site: Files
  let browser: Browser

  beforeAll(async () => {
    if (!hasBrowser) return

    site = await staticLabFiles()
    browser = await launchBrowser()
  })

  afterAll(async () => {
    if (hasBrowser) await browser.close()
  })

  /** Opens a page until the test ends. By default the reader prefers reduced motion, so that playing takes no time. */
  async function open(address: string, options: BrowserContextOptions = {}): Promise<Page> {
    const opened = await browser.newPage({ viewport: laptop, reducedMotion: "reduce", ...options })
    onTestFinished(() => opened.close())
    opened.setDefaultTimeout(hangTimeoutMs)
    opened.on("pageerror", (error) => expect.soft(error).toBeUndefined())
    await opened.goto(address)
    return opened
  }

  const openOnSite = (hash: string, options: BrowserContextOptions = {}): Promise<Page> =>
    openFile(browser, site, `lab/index.html${hash}`, { viewport: laptop, ...options })

  return { open, openOnSite }
}

export const waitForText = (page: Page, text: string | RegExp): Promise<void> =>
  page.getByText(text).filter({ visible: true }).first().waitFor()

export const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true })
export const press = (page: Page, name: string | RegExp): Promise<void> => button(page, name).press("Enter")

export const currentStep = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator(".current", { hasText: text }).waitFor()

export const verdict = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator("#verdict", { hasText: text }).waitFor()

/** Waits until the cluster has run as far as it will. */
export const idle = (page: Page): Promise<void> => page.locator("[data-playback=idle]").waitFor()

/** Waits for a card of the verdict that has this colour. */
export const card = (page: Page, tone: "good" | "bad" | "doubtful", text: string | RegExp): Promise<void> =>
  page.locator(`.verdict-card.${tone}`, { hasText: text }).first().waitFor()
