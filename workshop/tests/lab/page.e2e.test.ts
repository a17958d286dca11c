/**
 * Tests `workshop lab` in a browser. Starting it takes seconds, so the tests that need no student's code are in
 * `static-page.e2e.test.ts`. Actions such as `t1` and `V12` are explained in `workshop/raft/scenes/notation.ts`.
 */
import { readFileSync, renameSync } from "node:fs"
import { join } from "node:path"
import type { Page } from "playwright-core"
import { expect } from "vitest"
import { raftStages } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { fromLink } from "../../raft/scenes/scene.ts"
import { accessibilityProblems, browserTest } from "../helpers/browser.ts"
import { Clone, Terminal } from "../helpers/clone.ts"
import { isInstalled } from "../helpers/fixtures.ts"
import { studentFile } from "../helpers/student-work.ts"
import { replaced } from "../helpers/text.ts"
import { answerWith, followersNeverCommit } from "../raft/program/designs.ts"
import { card, currentStep, idle, press, useBrowser, verdict, waitForText } from "./lab-page.ts"

const clone = new Clone()
const election = "projects/07-leader-election/index.ts"
const replication = "projects/05-log-replication/index.ts"
const commitment = "projects/06-consensus/commitment.ts"
const { open, openOnSite } = useBrowser()

/** Gives the student correct projects 4 to 7, with a planted bug if one is named. */
function writeRaft(bug?: string): void {
  for (const { name } of raftStages) clone.solve(name)
  if (bug !== undefined) clone.plant(bug)
}

/**
 * Saves one file in a single step. The lab polls for changes, so it could take anything more for two saves, and the
 * second would cancel a search that has begun in between.
 */
function save(path: string, text: string): void {
  clone.write("unsaved", text)
  renameSync(join(clone.path, "unsaved"), join(clone.path, path))
}

/** Gives the student a correct project 5 that sends entries only with its heartbeats. */
function writeLazyReplication(): void {
  const code = readFileSync(
    join(courseRoot, "tests/05-log-replication/verification/alternatives/on-heartbeats-only/index.ts"),
    "utf8",
  )
  save(replication, code.replaceAll("../../../../projects/", "../"))
}

/**
 * Runs `workshop lab` until the test ends.
 * @returns the page's URL
 */
function startLab(...options: readonly string[]): Promise<string> {
  const terminal = new Terminal(clone.start("lab", "--no-open", ...options))
  return terminal.waitFor(/(http:\S+)\s/)
}

browserTest(
  "a student studies a counterexample, and after each save the lab says whether the fix has worked",
  async () => {
    // This is the counterexample for the bug of the paper's Figure 8, as `search` saves it.
    const actions = "t1 t3 V32 v23 t1 V12 v21 p3 A13 p1 t3 V32 V31 v23 A32 a23 A32 a23 t1 V12 v21"
    const scene = { version: 2, title: "Leader Completeness", servers: 3, raft: "mine", actions }
    clone.write("scene.json", JSON.stringify(scene))
    writeRaft("commit-old-term")
    clone.plant("count-refusals") // these steps do not show this bug

    const page = await open(await startLab("scene.json"))
    await verdict(page, /step 18.*project 6, rule 9.*n3.*x=1.*step 21.*Leader Completeness/)
    await currentStep(page, /\w projects.06-consensus.commitment.ts:\d+.*commitIndex 1.*commitIndex 0.*term/)
    await currentStep(page, /project 6 projects.06-consensus.commitment.ts/)
    await page.getByRole("img", { name: /n2 to n3.*entry 1/ }).waitFor()
    expect(await accessibilityProblems(page)).toEqual([])

    await branchInThePast(page)
    await becomeSafeWithoutFix(page)

    save(commitment, `${clone.read(commitment)}\nconst const`)
    await page.locator("#problem", { hasText: /06-consensus.commitment.ts:\d+: / }).waitFor()

    // This fixes the first bug. Only a search finds the other.
    save(commitment, clone.read("solutions/06-consensus/commitment.ts"))
    await card(page, "good", /step 18.*n3.*project 6, rule 9/)

    await press(page, "Search again")
    await card(page, "bad", "project 7, rules 9 and 10")

    // The notice is above the verdict, and goes with its cause.
    const notice = (await page.locator("#notice p", { hasText: "another violation" }).boundingBox()) ?? expect.fail()
    expect((await page.locator("#verdict").boundingBox())?.y).toBeGreaterThanOrEqual(notice.y + notice.height)

    clone.write(election, replaced(studentFile(election), "RequestVote(node, req) {", "$& for (;;);"))
    await card(page, "bad", "step never returns")
    expect(await page.locator("#notice").innerText()).toBe("")
  },
)

/** The timeline can be dragged, the trace unfolded, and acting in the past makes a branch. */
async function branchInThePast(page: Page): Promise<void> {
  const timeline = page.getByRole("slider")
  const { x, y, width } = (await timeline.boundingBox()) ?? expect.fail()

  await page.mouse.move(x + width / 2, y + 40)
  await page.mouse.down()
  await page.mouse.move(x + width - 5, y + 40)
  await page.mouse.up()
  await currentStep(page, /✘ Leader Completeness.*step 18/)

  await press(page, /^5–7 n1/)
  await press(page, /^6 n2/)
  await currentStep(page, /n2.* n1.*up to date/)

  await press(page, "Lose the message instead")
  await currentStep(page, /n1.*RequestVote.* n2.*lost/)
  await page.reload()
  await waitForText(page, "step 6 of 6")

  await press(page, "Back to the original run")
  await waitForText(page, "step 5 of 21")
  await page.keyboard.press("End")
  await page.keyboard.press("ArrowLeft")
  expect(await timeline.getAttribute("aria-valuenow")).toBe("20")
}

/** A run that has become safe for another reason is not called a fix. */
async function becomeSafeWithoutFix(page: Page): Promise<void> {
  const original = clone.read(replication)
  writeLazyReplication()
  await card(page, "doubtful", "step 18")

  save(replication, original)
  await card(page, "bad", "step 18")
  await page.selectOption("#raft", "reference")
  await card(page, "good", /21 .*reference/)
  expect(await page.locator(".verdict-card").count()).toBe(1)

  await page.selectOption("#raft", "mine")
  await card(page, "bad", "step 18")
}

browserTest("a student's Raft commits without a click, fails over after one, and is shared as a link", async () => {
  writeRaft()
  const lab = clone.start("lab", "--no-open", "--servers", "4")
  const address = await new Terminal(lab).waitFor(/(http:\S+)\s/)
  const fromOtherSite = await fetch(address, { headers: { origin: "http://elsewhere.example" } })
  expect(fromOtherSite.status).toBe(403)

  const page = await open(address, { reducedMotion: "no-preference" })
  await page.locator("#server-n4").waitFor()
  await page.getByRole("img", { name: "n1, leader" }).waitFor()
  await page.emulateMedia({ reducedMotion: "reduce" })
  await idle(page)
  await waitForText(page, /x=1.* committed/)

  await press(page, "Stop n1")
  await page.getByRole("img", { name: "n2, leader" }).waitFor()
  expect(await page.locator(":focus").getAttribute("aria-label")).toBe("Start n1")

  await page.reload()
  await press(page, "More")
  await press(page, /^Share a link/)
  await page.waitForURL(/#s=/)

  const sitePage = await openOnSite(new URL(page.url()).hash)
  await sitePage.getByRole("img", { name: "n1, stopped" }).waitFor()
  expect(await sitePage.locator("#raft").textContent()).not.toContain("Bug")
  await press(sitePage, "More")
  await sitePage.getByLabel("List planted bugs").check()
  await sitePage.keyboard.press("Escape")
  await sitePage.selectOption("#raft", "candidate-no-own-vote")
  await card(sitePage, "bad", /step 1 .*project 7, rule 5/)

  // If a correct Raft takes another course than a scene's own, the lab drops the notes.
  writeLazyReplication()
  const scenePage = await open(`${address}#scene=lost-entry`)
  await card(scenePage, "doubtful", "step 9")
  expect(await scenePage.locator(".current .note, .verdict-card.bad").count()).toBe(0)

  await scenePage.selectOption("#raft", "reference")
  await press(scenePage, "Play")
  await scenePage.locator(".current .note").waitFor()

  // A scene about a planted bug is shared as it was played.
  await scenePage.goto(`${address}#scene=figure-8`)
  await scenePage.getByRole("heading", { name: "Figure 8" }).waitFor()
  await scenePage.selectOption("#raft", "mine")
  await press(scenePage, "More")
  await press(scenePage, /^Share a link/)
  await waitForText(scenePage, "Your Raft stays behind")
  expect((await fromLink(new URL(scenePage.url()).hash.slice("#s=".length))).raft).toBe("mine")

  lab.kill()
  await scenePage.locator("#problem", { hasText: "The server has stopped" }).waitFor()
})

browserTest("a failing test opens by the command that `test` prints, and is run again after a save", async () => {
  writeRaft("commit-old-term")
  const [, id = ""] = /npx workshop lab (6d\.\d+)/.exec(await clone.expectFailure("test 6d.1", "lab")) ?? []

  const page = await open(await startLab(id))
  await verdict(page, new RegExp(`project 6, rule 9.*${id}`))
  await currentStep(page, /\w:\d+.* in commitment.ts/)

  writeRaft()
  await card(page, "good", id)
})

browserTest(
  "a Raft of another design runs with its own messages, and only what its network can do",
  async ({ skip }) => {
    skip(!isInstalled("python3", "--version"), "needs Python")

    const page = await open(await startLab("--program", "python3 docs/adapters/python/adapter.py", "--no-duplicates"))
    await idle(page)
    await waitForText(page, /the program python3/)
    await waitForText(page, /x=1.* committed/)

    await page.keyboard.press("Home")
    await page.keyboard.press("ArrowRight")
    await press(page, "2 in flight")
    expect(await page.locator("main").innerText()).not.toMatch(/undefined|NaN|Twice|RequestVote/)
  },
)

browserTest("a scenario in which a Raft gets stuck opens at what should have happened", async () => {
  const program = answerWith(followersNeverCommit)
  await clone.workshop("search", "--milestone", "3", "--program", program)

  const page = await open(await startLab("commit-and-apply", "--program", program, "--milestone", "3"))
  await waitForText(page, /should store and commit x=1/)
  expect(await page.locator("#verdict .verdict-card.bad").count()).toBe(1)
  expect(await page.locator("#verdict .verdict-card.good").count()).toBe(0)
})
