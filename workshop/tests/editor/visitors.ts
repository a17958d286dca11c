/** Gives a file of tests the built site, and a browser to visit it with. */
import type { Browser, BrowserContext, BrowserContextOptions } from "playwright-core"
import { afterAll, beforeAll, expect, onTestFinished } from "vitest"
import { hasBrowser, laptop, launchBrowser } from "../helpers/browser.ts"
import { hangTimeoutMs } from "../helpers/clone.ts"
import { hostSite } from "./hosted-site.ts"

export async function siteWithVisitors() {
  const site = await hostSite(afterAll)
  let browser: Browser

  beforeAll(async () => {
    if (hasBrowser) browser = await launchBrowser()
  })

  afterAll(async () => {
    if (hasBrowser) await browser.close()
  })

  /** A visitor's browser. The test fails if a page asks another server for anything. */
  async function newVisitor(options: BrowserContextOptions = {}): Promise<BrowserContext> {
    const context = await browser.newContext({ viewport: laptop, reducedMotion: "reduce", ...options })
    context.setDefaultTimeout(hangTimeoutMs)

    const elsewhere: string[] = []
    context.on("request", (request) => {
      if (!request.url().replace("blob:", "").startsWith(new URL(site).origin)) elsewhere.push(request.url())
    })
    onTestFinished(async () => {
      await context.close()
      expect(elsewhere).toEqual([])
    })
    return context
  }

  return { site, newVisitor }
}
