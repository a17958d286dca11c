/** Drives the editor's page as a student would. */
import type { BrowserContext, FrameLocator, Page } from "playwright-core"
import { expect } from "vitest"
import type { WorkerFile } from "../../editor/build/editor-files.ts"
import type { Texts } from "../../editor/protocol.ts"
import { hangTimeoutMs } from "../helpers/clone.ts"

/**
 * Makes the download of one of the editor's files last forever, which saves seconds in a test that does not need it.
 * Without `types-worker.js`, no types are checked, and only the frames that are shown are loaded. Without `worker.js`,
 * no tests run either.
 */
export async function withhold(visitor: BrowserContext | Page, file: WorkerFile): Promise<void> {
  await visitor.route(`**/${file}`, () => undefined)
}

/** Enough for the bar above the lesson, and the room that the book leaves above a heading. */
const barAndMarginPixels = 100

export class EditorPage {
  readonly page: Page

  constructor(page: Page) {
    this.page = page
  }

  /** Opens the editor. `work` is put where an earlier visit would have left it. */
  static async open(context: BrowserContext, address: string, work: Texts = {}): Promise<EditorPage> {
    const page = await context.newPage()
    await page.goto(new URL("editor.css", address).href)

    for (const [path, text] of Object.entries(work)) {
      await page.evaluate(`localStorage.setItem(${JSON.stringify(`raft-workshop:${path}`)}, ${JSON.stringify(text)})`)
    }

    await page.goto(address)
    return new EditorPage(page)
  }

  frame(title: "The lesson" | "The lab" | "The game"): FrameLocator {
    return this.page.frameLocator(`iframe[title="${title}"]`)
  }

  async press(name: string | RegExp): Promise<void> {
    await this.page.getByRole("button", { name, exact: true }).first().click()
  }

  /** Replaces the text of the file that is shown. */
  async write(text: string): Promise<void> {
    await this.page.locator(".cm-content").focus()
    await this.page.keyboard.press("ControlOrMeta+a")
    await this.page.keyboard.insertText(text)
  }

  async waitUntilLoaded(): Promise<void> {
    await this.page.locator("#editor:not(:has(#loading))").waitFor()
  }

  async waitForCursorIn(line: string): Promise<void> {
    await this.page.locator(".cm-activeLine", { hasText: line }).waitFor()
  }

  async waitForCode(text: string): Promise<void> {
    await this.page.locator(".cm-line", { hasText: text }).waitFor()
  }

  /** Waits until the tests have run on the code as it is now, and returns what the page says about them. */
  async verdict(): Promise<string> {
    await this.page.locator('#tests[data-over="true"], #tests [role=alert]').waitFor()
    return await this.page.locator("#tests").innerText()
  }

  /** Waits for the verdict, and returns whether it calls the project done. */
  async isDone(): Promise<boolean> {
    await this.verdict()
    return await this.page.locator("#tests h2.good", { hasText: "Project" }).isVisible()
  }

  /** Waits until the page has found a reason not to test the code, and returns it. */
  async errorLine(): Promise<string> {
    return await this.page.locator(".error-line").innerText()
  }

  /** What the circles above the results say. */
  async progress(): Promise<string | null> {
    return await this.page.locator(".step-circles").getAttribute("aria-label")
  }

  /** What the bar above the lesson says. */
  async step(): Promise<string> {
    return await this.page.locator("#step").innerText()
  }

  /** Clicks the bar above the lesson, and waits until this heading is right below it. */
  async goToStep(heading: string): Promise<void> {
    await this.page.locator("#step button").click()
    await this.waitForHeading(heading)
  }

  /** Waits until this heading of the lesson is right below the bar. */
  async waitForHeading(heading: string): Promise<void> {
    const bar = (await this.page.locator("#step").boundingBox()) ?? expect.fail("the bar is hidden")
    const distanceFromBar = async () => Math.abs((await this.positionOf(heading)) - bar.y)
    await expect.poll(distanceFromBar, { timeout: hangTimeoutMs }).toBeLessThan(barAndMarginPixels)
  }

  /** How far down the window a heading of the lesson is. That changes if the lesson scrolls, or if its frame moves. */
  async positionOf(heading: string): Promise<number> {
    const box = await this.frame("The lesson").getByRole("heading", { name: heading }).boundingBox()
    return box?.y ?? expect.fail("the lesson is hidden")
  }

  /** Runs one of the lesson's commands, and returns what it has printed. */
  async runCommand(name: string): Promise<string> {
    await this.frame("The lesson").getByRole("button", { name, exact: true }).first().click()
    return await this.output()
  }

  /** Waits until a command has finished, and returns what it has printed. */
  async output(): Promise<string> {
    await this.page.locator('#output:is([data-state="finished"], [data-state="stopped"])').waitFor()
    return await this.page.locator("#output").innerText()
  }
}
