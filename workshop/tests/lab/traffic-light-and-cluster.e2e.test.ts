/** Tests the pages of the traffic light and the live cluster in a browser. */
import type { Browser, Page } from "playwright-core"
import { afterAll, beforeAll, expect, onTestFinished } from "vitest"
import { staticCrossingFiles } from "../../lab/lab-files.ts"
import { accessibilityProblems, browserTest, hasBrowser, launchBrowser, openFile } from "../helpers/browser.ts"
import { Clone, hangTimeoutMs, Terminal } from "../helpers/clone.ts"

const clone = new Clone()
let browser: Browser

beforeAll(async () => {
  if (hasBrowser) browser = await launchBrowser()
})

afterAll(async () => {
  if (hasBrowser) await browser.close()
})

/** Runs `workshop lab`, and opens its page until the test ends. */
async function openLab(...options: readonly string[]): Promise<Page> {
  const terminal = new Terminal(clone.start("lab", "--no-open", ...options))
  const address = await terminal.waitFor(/(http:\S+)\s/)

  const page = await browser.newPage()
  onTestFinished(() => page.close())
  page.setDefaultTimeout(hangTimeoutMs)

  // A page that is not listening yet would miss a save.
  await Promise.all([page.waitForResponse(/\/events$/), page.goto(address)])
  return page
}

browserTest("on the built site, the traffic light leads to the accident of a planted bug", async () => {
  const page = await openFile(browser, await staticCrossingFiles(), "traffic-light.html", {})
  await page.locator(".note", { hasText: "160 states" }).waitFor()

  await page.selectOption("#whose", { index: 1 })
  await page.getByRole("button", { name: "go there" }).click()
  await page.locator("li .bad").waitFor()
  expect(await accessibilityProblems(page)).toEqual([])
})

browserTest("after a save, the traffic light shows a syntax error, and keeps the events so far", async () => {
  clone.solve("02-traffic-light")
  const page = await openLab("traffic-light")
  await page.getByRole("button", { name: "Ten seconds" }).click()

  clone.write("projects/02-traffic-light/index.ts", "const const")
  await page
    .getByRole("alert")
    .getByText(/index\.ts/)
    .waitFor()

  clone.solve("02-traffic-light")
  await page
    .getByRole("alert")
    .getByText(/index\.ts/)
    .waitFor({ state: "detached" })
  expect(await page.locator("#rest").innerText()).toContain("After 10 events")
})

/** While the clients run, the page gives the number of answers that are checked. At the end, all of them are. */
const checkedSoFar = /\d \w+ checked/

browserTest("the live cluster: clients detect the data loss when buggy servers are killed and restarted", async () => {
  const page = await openLab("--cluster", "--bug", "journal-not-used")
  await page.getByText(/\d\d answers/).waitFor()
  await page.getByRole("img", { name: /, leader, .*entry \d+, #\d+, term [1-9]/ }).waitFor()

  async function sendCommand(line: string): Promise<void> {
    await page.getByLabel("A command").fill(line)
    await page.getByRole("button", { name: "Send", exact: true }).click()
  }

  // The reader's own writes are no lost ones.
  await sendCommand("SET total 5")
  await page.getByText(/^SET total 5 OK after/).waitFor()
  await page.getByRole("button", { name: "stop the clients" }).click()
  await page.locator(".note", { hasText: "linearizable" }).waitFor()
  expect(await page.locator("#board .text-row").innerText()).not.toMatch(checkedSoFar)
  await page.getByRole("button", { name: "Start the clients again" }).click()
  await page.getByText(checkedSoFar).waitFor()

  // The button that takes the place of the one with the focus must not get the next Enter.
  await page.locator("#server-n1").click()
  await page.getByRole("button", { name: "Pause n1" }).press("Enter")
  await page.getByRole("button", { name: "Resume n1" }).waitFor()
  expect(await page.evaluate("document.activeElement.id")).toBe("controls")
  await page.getByRole("button", { name: "Resume n1" }).click()

  for (const id of ["n1", "n2", "n3"]) {
    await page.locator(`#server-${id}`).click()
    await page.getByRole("button", { name: `Kill ${id}` }).click()
    await page.getByRole("img", { name: `${id}, killed` }).waitFor()
  }

  // More commands wait than a browser has connections, and the page still loads.
  for (let n = 1; n <= 7; n++) await sendCommand(`INCR x${n}`)
  await page.getByText(/^INCR x7 is waiting/).waitFor()
  await page.reload()
  await page.getByText(/^INCR x7 is waiting/).waitFor()

  expect(await page.locator("#history").innerText()).toMatch(/\d+ s ago\s+now\s+leader/)
  expect(await accessibilityProblems(page)).toEqual([])

  await page.getByRole("button", { name: "heal all" }).click()
  await page.getByRole("button", { name: "stop the clients" }).click()
  await page.locator("b.bad + pre").waitFor()
  await page.locator("#board .text-row.bad").waitFor()
})
