/** Tests the lab in a browser. Actions such as `t1` and `V12` are explained in `workshop/raft/scenes/notation.ts`. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import type { Browser, BrowserContextOptions, Page } from "playwright-core"
import { afterAll, beforeAll, expect, onTestFinished } from "vitest"
import { raftStages } from "../../../course/stages.ts"
import { findBug } from "../../../raft/loader/changed-rafts.ts"
import { writeFiles } from "../../../lib/files.ts"
import { root } from "../../../lib/root.ts"
import { staticLabFiles } from "../../../pages/lab/lab-files.ts"
import {
  accessibilityProblems,
  hasBrowser,
  browserTest,
  laptop,
  launchBrowser,
  outOfSightScript,
  phone,
  smallControlsScript,
} from "../../helpers/browser.ts"
import { Clone, hangTimeoutMs, Terminal } from "../../helpers/clone.ts"
import { isInstalled } from "../../helpers/fixtures.ts"
import { onVoteRequest } from "../../helpers/election-edits.ts"
import { weeklyIf } from "../../helpers/weekly.ts"

const clone = new Clone()
const election = "projects/07-leader-election/index.ts"
const commitment = "projects/06-consensus/commitment.ts"
let browser: Browser

beforeAll(async () => {
  if (hasBrowser) browser = await launchBrowser()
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

/** Gives the student correct projects 4 to 7, with the edits of a planted bug if one is named. */
function writeRaft(bugId?: string): void {
  for (const { name } of raftStages) clone.solve(name)
  if (bugId === undefined) return

  const { stage, bug } = findBug(bugId)
  for (const { file = "index.ts", find, replace } of bug.edits) {
    const path = `projects/${stage.name}/${file}`
    clone.write(
      path,
      clone.read(path).replace(find, () => replace),
    )
  }
}

/** Gives the student a correct project 5 that sends entries only with its heartbeats. */
function writeLazyReplication(): void {
  const code = readFileSync(
    join(root, "tests/05-log-replication/verification/alternatives/on-heartbeats-only/index.ts"),
    "utf8",
  )
  clone.write("projects/05-log-replication/index.ts", code.replaceAll("../../../../projects/", "../"))
}

/**
 * Runs `workshop lab` until the test ends.
 * @returns the page's URL
 */
function startLab(...options: readonly string[]): Promise<string> {
  const terminal = new Terminal(clone.start("lab", "--no-open", ...options))
  return terminal.waitFor(/(http:\S+)\s/)
}

const waitForText = (page: Page, text: string | RegExp): Promise<void> =>
  page.getByText(text).filter({ visible: true }).first().waitFor()

const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name, exact: true })
const press = (page: Page, name: string | RegExp): Promise<void> => button(page, name).press("Enter")

const currentStep = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator(".current", { hasText: text }).waitFor()

const verdict = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator("#verdict", { hasText: text }).waitFor()

/** Waits until the cluster has run as far as it will. */
const idle = (page: Page): Promise<void> => page.locator("[data-playback=idle]").waitFor()

/** Opens the counterexample for the bug of the paper's Figure 8, as `search` saves it. */
async function openCounterexample(options?: BrowserContextOptions): Promise<Page> {
  const actions = "t1 t3 V32 v23 t1 V12 v21 p3 A13 p1 t3 V32 V31 v23 A32 a23 A32 a23 t1 V12 v21"
  clone.write(
    "scene.json",
    JSON.stringify({ version: 2, title: "Leader Completeness", servers: 3, raft: "mine", actions }),
  )
  writeRaft("commit-old-term")
  return await open(await startLab("scene.json"), options)
}

browserTest("a counterexample opens at the mistake; after a save it says whether the fix has worked", async () => {
  const page = await openCounterexample()
  await verdict(page, /step 18.*project 6, rule 9.*n3 commits x=1 too early.*step 21.*n1 leads without x=1/)
  await currentStep(
    page,
    /advanceCommitIndex projects.06-consensus.commitment.ts:\d+.*commitIndex 1.*commitIndex 0.*Count copies only/,
  )
  await currentStep(page, /your project 6 projects.06-consensus.commitment.ts/)
  await page.getByRole("img", { name: "From n2 to n3, delivered: “I have it, up to entry 1" }).waitFor()
  expect(await accessibilityProblems(page)).toEqual([])

  const buggy = clone.read(commitment)
  clone.write(commitment, `${buggy}\nconst const`)
  await waitForText(page, /06-consensus.commitment.ts:\d+: .*syntax error/)

  // This fixes the bug, and makes another one, which these steps do not show.
  writeRaft("count-refusals")
  await verdict(page, /n3 now obeys project 6, rule 9.*These 21 steps are safe now/)

  await press(page, "Search again")
  await verdict(page, /project 7, rules 9 and 10.*without a majority/)

  clone.write(election, onVoteRequest(clone.read(election), "for (;;)"))
  await verdict(page, "step never returns")
})

browserTest("a run that has become safe for another reason is not called a fix", async () => {
  const page = await openCounterexample()
  await verdict(page, "step 18")

  writeLazyReplication()
  await verdict(page, /the bug may still be there.*no longer reaches the situation of step 18/)

  writeRaft("commit-old-term")
  await verdict(page, "The mistake · step 18")
  await page.selectOption("#raft", "reference")
  await verdict(page, "These 21 steps are safe on the reference Raft")
  expect(await page.locator("#verdict").innerText()).not.toMatch(/fix/i)
})

browserTest("the timeline can be dragged, the trace unfolded, and acting in the past makes a branch", async () => {
  const page = await openCounterexample()
  const timeline = page.getByRole("slider")
  const { x, y, width } = (await timeline.boundingBox()) ?? expect.fail()

  await page.mouse.move(x + width / 2, y + 40)
  await page.mouse.down()
  await page.mouse.move(x + width - 5, y + 40)
  await page.mouse.up()
  await currentStep(page, /✘ Leader Completeness.*the mistake is in step 18/)

  await press(page, /^5–7 n1 wins term 2/)
  await press(page, /^6 n2 votes for n1/)
  await currentStep(page, "n1's log is just as up to date")

  await press(page, "Lose the message instead")
  await currentStep(page, "n1's RequestVote to n2 is lost")
  await page.reload()
  await waitForText(page, "step 6 of 6")

  await press(page, "Back to the original run")
  await waitForText(page, "step 5 of 21")
  await page.keyboard.press("End")
  await page.keyboard.press("ArrowLeft")
  expect(await timeline.getAttribute("aria-valuenow")).toBe("20")
})

browserTest("it commits without a click and fails over after one, and the pressed button keeps the focus", async () => {
  writeRaft()
  const page = await open(await startLab(), { reducedMotion: "no-preference" })
  await press(page, /^Speed/)
  await verdict(page, "Stop the leader, n1")
  await waitForText(page, "x=1 is committed")

  await press(page, "Stop n1")
  await verdict(page, "n2 took over")
  expect(await page.locator(":focus").getAttribute("aria-label")).toBe("Start n1")
})

const screens = [
  { viewport: phone, colorScheme: "dark" },
  { viewport: laptop, colorScheme: "light" },
] as const

for (const options of screens) {
  const title = `at ${options.viewport.width} pixels, five servers go through the four tasks by keyboard, and no control moves`

  browserTest(title, weeklyIf(options.viewport === laptop), async () => {
    writeRaft()
    const page = await open(await startLab("--servers", "5"), options)
    await idle(page)

    const places = () => Promise.all(["#play", "#server-n5"].map((id) => page.locator(id).boundingBox()))
    const before = await places()

    const moves = ["Stop n1", "Stop n4", "Stop n5", "Write x=2", "Start n1", "Start n4", "Start n5", "Partition n2"]
    for (const name of [...moves, "Write to n2", "Reconnect n2", "Write x=4"]) {
      const position = await page.locator(".position span").innerText()
      await press(page, name)
      await page.locator(".position span", { hasNotText: position }).waitFor()
      await idle(page)
      expect(await places(), name).toEqual(before)
    }

    await verdict(page, /All done.*x=3 was overwritten/)
    expect(await page.evaluate(outOfSightScript("#verdict, .server, #transport button, .current h2"))).toEqual([])
    expect(await page.evaluate(smallControlsScript)).toEqual([])
    expect(await accessibilityProblems(page)).toEqual([])
  })
}

browserTest("a failing test opens by the command that `test` prints, and is run again after a save", async () => {
  writeRaft("commit-old-term")
  const [, id = ""] = /npx workshop lab (6d\.\d+)/.exec(await clone.expectFailure("test 6d", "lab")) ?? []

  const page = await open(await startLab(id))
  await verdict(page, new RegExp(`project 6, rule 9.*Test ${id} fails`))
  await currentStep(page, /advanceCommitIndex:\d+.* in commitment.ts/)

  writeRaft()
  await verdict(page, `Test ${id} passes now`)
})

browserTest(
  "Figure 8 asks its questions before it shows the mistake, and a correct Raft takes another course",
  async () => {
    writeRaft()
    const page = await open(`${await startLab()}#scene=figure-8`)

    for (const text of ["n1 leads term 1", "(a)", "(b)", "(c)", "still be lost?"]) {
      await press(page, "Play")
      await currentStep(page, text)
    }
    expect(await page.locator("main").innerText()).not.toMatch(/mistake|violation|term 5/)

    await press(page, "Yes")
    await verdict(page, "Does n2 vote for n5?")
    await press(page, "No")
    await currentStep(page, /Not so.*n2 votes for n5/)

    await press(page, "Play")
    await verdict(page, /The mistake · step 39.*The violation · step 46/)

    await page.selectOption("#raft", "mine")
    await verdict(page, /step 39.*need not be a mistake/)
    await currentStep(page, "A leader counts only the copies of entries from its own term")
  },
)

browserTest("if a correct Raft takes another course than the scene's own, the lab drops the notes", async () => {
  writeRaft()
  writeLazyReplication()

  const page = await open(`${await startLab()}#scene=lost-entry`)
  await verdict(page, /Another course · step 9/)
  expect(await page.locator("main").innerText()).not.toMatch(/to both followers|The mistake/)

  await page.selectOption("#raft", "reference")
  await press(page, "Play")
  await verdict(page, /note \d of/)
})

browserTest("on a phone and in half a window, a scene's note is in sight below seven servers", async () => {
  const address = `${await startLab()}#scene=figure-7`

  for (const viewport of [phone, { width: 688, height: 800 }]) {
    const page = await open(address, { viewport })
    await currentStep(page, "Figure 7 of the paper")

    const note = (await page.locator(".current .note").boundingBox()) ?? expect.fail()
    const transport = (await page.locator("#transport").boundingBox()) ?? expect.fail()
    expect(note.y + note.height).toBeLessThan(transport.y)
  }
})

browserTest("readers can act by hand, and predict each reply", async () => {
  writeRaft()
  const page = await open(await startLab())
  await idle(page)
  await press(page, "More")
  await page.getByLabel("Ask me first").check()
  await page.keyboard.press("Escape")

  await page.keyboard.press("Home")
  await page.keyboard.press("3")
  expect(await accessibilityProblems(page)).toEqual([])
  await press(page, "Time out")
  await press(page, "2 in flight")
  await press(page, "Deliver: RequestVote from n3 to n2")

  await verdict(page, "Does n2 vote for n3?")
  await press(page, "Yes")
  await currentStep(page, /You were right.*n2 votes for n3/)
  await waitForText(page, "step 2 of 2")
})

/** Serves the built lab at http://site.example, to a visitor who has chosen the dark theme on a light system. */
async function visitBuiltSite() {
  const site = join(clone.path, "site")
  writeFiles(site, await staticLabFiles())

  const context = await browser.newContext({ colorScheme: "light" })
  await context.addInitScript('localStorage.setItem("vitepress-theme-appearance", "dark")')
  await context.route("http://site.example/**", (route) =>
    route.fulfill({ path: join(site, new URL(route.request().url()).pathname) }),
  )

  return context
}

browserTest("the built site opens shared links, runs planted bugs, and follows the dark mode setting", async () => {
  writeRaft()
  const page = await open(await startLab())
  await idle(page)
  await page.reload()
  await press(page, "Stop n1")
  await verdict(page, "n2 took over")
  await press(page, "More")
  await press(page, /^Share a link/)
  await page.waitForURL(/#s=/)

  const context = await visitBuiltSite()
  onTestFinished(() => context.close())
  const sitePage = await context.newPage()
  sitePage.setDefaultTimeout(hangTimeoutMs)

  await sitePage.goto(`http://site.example/lab/index.html${new URL(page.url()).hash}`)
  await sitePage.getByRole("img", { name: "n1, stopped" }).waitFor()
  expect(await sitePage.locator("html").evaluate("document.documentElement.style.colorScheme")).toBe("dark")

  await sitePage.selectOption("#raft", "candidate-no-own-vote")
  await verdict(sitePage, /The mistake · step 1 .*project 7, rule 5/)

  await sitePage.goto("http://site.example/lab/index.html#scene=stale-read&step=24")
  await verdict(sitePage, /can't tell which step was wrong.*n1 answers a read without x=2/)

  await sitePage.locator("#open-scenes").click()
  await sitePage.getByRole("link", { name: "From three servers to five" }).click()
  await sitePage.getByRole("heading", { name: "From three servers to five" }).waitFor()
})

browserTest(
  "a Raft of another design runs with its own messages, and only what its network can do",
  async ({ skip }) => {
    skip(!isInstalled("python3", "--version"), "needs Python")

    const page = await open(await startLab("--program", "python3 docs/adapters/python/adapter.py", "--no-duplicates"))
    await idle(page)
    await waitForText(page, /the program python3/)
    await waitForText(page, "x=1 is committed")

    await page.keyboard.press("Home")
    await page.keyboard.press("ArrowRight")
    await press(page, "2 in flight")
    expect(await page.locator("main").innerText()).not.toMatch(/undefined|NaN|Twice|RequestVote/)
  },
)

browserTest("requests from other sites are rejected", async () => {
  const response = await fetch(await startLab(), { headers: { origin: "http://elsewhere.example" } })
  expect(response.status).toBe(403)
})
