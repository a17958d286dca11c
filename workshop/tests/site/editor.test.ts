/** Tests the editor on the site that `npm run docs` has built, served as static files. */
import { execFileSync } from "node:child_process"
import { join } from "node:path"
import { describe, expect } from "vitest"
import { describeProblem } from "../../editor/download-problems.ts"
import { StoppedLoop } from "../../lib/host/stopped-loop.ts"
import { findLevel } from "../../game/levels/index.ts"
import { countedCopies } from "../../web/board/highlights.ts"
import { EditorPage, withhold } from "../editor/editor-page.ts"
import { atExperiment, finishedLog, logFile, withLine } from "../editor/student-work.ts"
import { siteWithVisitors } from "../editor/visitors.ts"
import { accessibilityProblems, browserTest, outOfSightScript, phone } from "../helpers/browser.ts"
import { SharedClone } from "../helpers/clone.ts"
import { studentFile, writtenByStudent } from "../helpers/student-work.ts"
import { inOrder, lineNumberOf } from "../helpers/text.ts"

const { site, newVisitor } = await siteWithVisitors()
const clone = new SharedClone()

const firstAttempt = atExperiment("4/replace-the-rest")[logFile] ?? ""
const addedLine = lineNumberOf(withLine("HERE"), "HERE")

const fullStorageScript = `Storage.prototype.setItem = () => { throw new DOMException("full", "QuotaExceededError") }`
const blockedStorageScript = `for (const name of ["localStorage", "sessionStorage"]) {
  Object.defineProperty(window, name, { get() { throw new DOMException("denied", "SecurityError") } })
}`

async function expectFirstTaskInSight(editor: EditorPage, task: RegExp): Promise<void> {
  const lesson = editor.frame("The lesson")
  expect(await lesson.locator(".first-task").innerText()).toMatch(task)
  expect(await lesson.locator("body").evaluate(outOfSightScript(".first-task"))).toEqual([])
}

browserTest("a visitor goes from the front page to a finished project, and needs no network on the way", async () => {
  const page = await (await newVisitor()).newPage()
  await page.goto(site)
  await page.locator(".editor-link a:visible").click()

  const editor = new EditorPage(page)
  expect(await editor.verdict()).toMatch(/4a\.1[^]*lastIndex[^]*rule 1/)
  expect(await editor.progress()).toBe("0 of 7 steps done")
  await editor.waitUntilLoaded()
  await page.context().setOffline(true)
  await expectFirstTaskInSight(editor, /write lastIndex and lastTerm.*entry\.$/)

  await editor.goToStep("Step 1")
  const readingAt = await editor.positionOf("Step 1")

  // Success is shown only while it is true, and moves neither the focus nor the lesson.
  await editor.write(firstAttempt)
  expect(await editor.verdict()).toMatch(/^Steps 1 to 4 are done/)
  await page.getByRole("status").getByText("Steps 1 to 4 are done").waitFor({ state: "attached" })
  expect(await page.locator(".cm-content:focus").count()).toBe(1)
  expect(await editor.frame("The lesson").locator(".first-task").isVisible()).toBe(false)
  expect(await editor.step()).toContain("Step 5 of 7")
  expect(await editor.positionOf("Step 1")).toBeCloseTo(readingAt, -1)

  await editor.write(withLine("return 0", firstAttempt))
  expect(await editor.verdict()).not.toContain("done")
  expect(await editor.progress()).toBe("0 of 7 steps done")

  // The rule stays hidden until the student says that they have done the experiment.
  await editor.write(firstAttempt)
  await editor.press("Go on to step 5")
  await editor.waitForHeading("Step 5")
  expect(await editor.verdict()).not.toMatch(/rule \d|are done/)
  expect(await editor.runCommand("Run search")).toContain(countedCopies)
  expect(await editor.output()).toMatch(/^✘ (?![^]*npx)/)
  expect(await page.evaluate(outOfSightScript("#output :is(.heading, .problem)"))).toEqual([])

  await editor.press("See it in the lab")
  const diagnosis = editor
    .frame("The lab")
    .locator(".verdict-card.bad", { hasText: /project 4.*n3.*x=1/ })
    .first()
  await diagnosis.waitFor()

  // With a line half typed, the lab still runs the code that was tested.
  await editor.write(`${firstAttempt}\nif (`)
  await editor.errorLine()
  await editor.press("See it in the lab")
  await page.locator("#frames .out-of-date").waitFor()
  await diagnosis.waitFor()
  await editor.write(firstAttempt)

  await editor.press("Tests")
  await editor.press("I've done it, so show the test")
  expect(await editor.verdict()).toMatch(/4e\.\d[^]*rule 1\d/)

  await editor.write(finishedLog)
  expect(await editor.isDone()).toBe(true)
  expect(await editor.progress()).toBe("7 of 7 steps done")
  await editor
    .frame("The lab")
    .locator(".verdict-card.good", { hasText: /n3.*project 4/ })
    .waitFor()

  await editor.press("Lesson")
  expect(await editor.step()).toContain("Step 7 of 7")
  await page.locator(".step-circles button").nth(2).click()
  await editor.waitForHeading("Step 3")

  await page.getByRole("switch", { checked: false }).click()
  await page.getByRole("switch", { checked: true }).waitFor()
  await editor.frame("The lesson").locator("html.dark").waitFor()

  const level = findLevel("late-post")
  await editor.frame("The lesson").getByRole("button", { name: "Game: late post" }).click()
  await editor.frame("The game").locator(".board").waitFor()
  await editor
    .frame("The game")
    .locator("body")
    .evaluate(`location.hash = ${JSON.stringify(`late-post/${level?.solution ?? ""}`)}`)
  await editor.frame("The game").locator("#reveal").click()
  await editor.frame("The game").locator("#yours").click()
  await editor.frame("The game").locator(".verdict.good").waitFor()

  await page.getByRole("combobox", { name: "Project" }).selectOption("5")
  await editor.frame("The lesson").getByRole("button", { name: "Lab: lost entry" }).click()
  await editor.frame("The lab").getByRole("button", { name: "A lost message is resent" }).first().waitFor()
  expect(await editor.verdict()).toContain("5a.1")
})

browserTest("on a phone, the step leads to another page, and outlasts broken code and a reload", async () => {
  const visitor = await newVisitor({ viewport: phone })
  await withhold(visitor, "types-worker.js")
  const editor = await EditorPage.open(visitor, `${site}editor/#3`)
  await expectFirstTaskInSight(editor, /write isMajority/)

  await editor.press("Code")
  await editor.write(studentFile("projects/03-planning/node.ts"))
  expect(await editor.verdict()).toMatch(/^Step 1 is done/)
  expect(await editor.page.evaluate(outOfSightScript(".success"))).toEqual([])
  expect(await accessibilityProblems(editor.page)).toEqual([])

  // A success is news only once.
  await editor.page.reload()
  await editor.press("Code")
  expect(await editor.verdict()).toMatch(/^Next: 3b\.1/)

  await editor.write("if (")
  await editor.errorLine()
  await editor.page.reload()
  await editor.errorLine()

  await editor.press("Lesson")
  expect(await editor.step()).toContain("Step 2 of 5")
  await editor.goToStep("The roll call")
})

browserTest(
  "project 7's lesson runs the simulator, opens a test in the lab, and marks what needs a terminal",
  async () => {
    const visitor = await newVisitor()
    await withhold(visitor, "types-worker.js")
    const editor = await EditorPage.open(visitor, `${site}editor/#7`, atExperiment("7/keep-the-vote"))

    expect(await editor.runCommand("Run simulation (faults: none)")).toMatch(/^✘ [^]*\d+ elections/)
    await editor.frame("The lesson").locator(".needs-terminal:visible").first().waitFor()

    await editor.press("Tests")
    await editor.press("Go on to step 6")
    await editor.press("I've done it, so show the test")
    await editor.press("See this test in the lab")
    await editor.frame("The lab").locator(".verdict-card.bad", { hasText: "7f.1" }).waitFor()
  },
)

browserTest("a failure that an earlier project causes leads to that project", async () => {
  const visitor = await newVisitor()
  await withhold(visitor, "types-worker.js")

  const replication = Object.fromEntries(writtenByStudent("05-log-replication"))
  const work = { ...replication, [logFile]: withLine("if (log.entries.length === 3) return 2") }
  const editor = await EditorPage.open(visitor, `${site}editor/#5`, work)

  await editor.verdict()
  await editor.page.locator("#step button").click() // this dismisses the news of any steps that are done
  await editor.press("Find out which project makes it fail")
  expect(await editor.output()).toMatch(inOrder(/✘ project 5/, /✔ project 5/, /✘ project 4/, /4a\.\d/))
})

browserTest("after an interrupted download and with a full storage, bad code gets its line and no pass", async () => {
  const visitor = await newVisitor()
  await withhold(visitor, "types-worker.js")
  await visitor.addInitScript(fullStorageScript)

  const interrupted = /esbuild\.wasm$|04-the-log\/$/
  await visitor.route(interrupted, (route) => route.abort())
  const editor = await EditorPage.open(visitor, `${site}editor/#4`)
  const { page } = editor

  await editor.write(withLine("throw new Error('typed here')"))
  await page.getByRole("alert").locator(".bad", { hasText: "storage" }).waitFor()

  const progress = page.locator("#tests", { hasText: /[1-9]\d? %/ })
  await progress.getByText(describeProblem(new TypeError("Failed to fetch"))).waitFor()

  await page.locator(".cm-line").getByText("export", { exact: true }).first().click()
  await page.keyboard.press("F12")
  await page.locator(".description", { hasText: "loading" }).waitFor()

  await visitor.unroute(interrupted)
  await editor.frame("The lesson").getByRole("button", { name: "Show the tests" }).waitFor()
  expect(await editor.verdict()).toContain("typed here")

  const notLoading = [
    [withLine("if (log) {"), "}", addedLine],
    [withLine("console.log(`open)"), "`", addedLine],
    [`import fs from "node:fs"\n${withLine("fs.rmSync()")}`, "node:fs", 1],
    [`for (;;) {}\n${finishedLog}`, new StoppedLoop({ isCertain: true }).message, 1],
  ] as const

  for (const [code, problem, line] of notLoading) {
    await editor.write(code)
    expect(await editor.errorLine()).toContain(problem)
    expect(await editor.errorLine()).toContain(`Line ${line}:`)
  }

  for (const code of ["try { while (log) {} } catch {}", "log.entriez.length"]) {
    await editor.write(withLine(code))

    expect(await editor.isDone()).toBe(false)
    expect(await page.locator("#tests h2.bad").innerText()).toContain("4a.1")
    expect(await editor.verdict()).toContain(`index.ts:${addedLine}`)
  }

  // A search stays responsive, although the code prints a million lines.
  await editor.write(withLine("for (let i = 0; i < 999; i++) console.log(log)", firstAttempt))
  expect(await editor.runCommand("Run search")).toContain(countedCopies)
  expect(await page.locator("#console details").first().textContent()).toMatch(/^Search[^]*left out/)

  // Each iteration is slower than the last, so only the clock can stop this loop. That decides nothing.
  await editor.write(withLine("for (let all = [log]; ; ) all = [...all, log]"))
  expect(await editor.runCommand("Run search")).not.toMatch(/[✔✘]/)
  expect(await page.locator("#output .problem").innerText()).toContain(`${logFile}:${addedLine}`)

  await editor.press("Tests")
  expect(await editor.isDone()).toBe(false)
  expect(await page.locator("#tests .undecided").innerText()).toContain(`index.ts:${addedLine}`)
})

describe("work is never lost", () => {
  browserTest("it survives a reload and a second tab, passes in a clone, and comes back from there", async () => {
    const visitor = await newVisitor()
    await withhold(visitor, "worker.js")
    const first = await EditorPage.open(visitor, `${site}editor/#4`)
    await first.write("// from the first tab")
    await first.page.reload()
    await first.waitForCode("from the first tab")

    const second = await EditorPage.open(visitor, `${site}editor/`)
    await second.write(`${finishedLog}\n// from the second tab`)
    await first.waitForCode("from the second tab")
    await second.page.close()

    // Undo takes back what was typed in this tab, and never the other tab's work.
    await first.page.locator(".cm-content").press("ControlOrMeta+z")

    await first.press("Download")
    const [download] = await Promise.all([first.page.waitForEvent("download"), first.press("Download raft-work.tar")])
    await download.saveAs(join(clone.path, "raft-work.tar"))
    await clone.expectSuccess("load raft-work.tar", logFile)
    expect(clone.read(logFile)).toBe(`${finishedLog}\n// from the second tab`)
    await clone.expectSuccess("test 4a.1", "✔")

    clone.write(logFile, `${finishedLog}\n// from the clone`)
    execFileSync("tar", ["-cf", "raft-work.tar", "projects"], { cwd: clone.path })

    // Loading it would replace other work, so the page asks first.
    const question = first.page.waitForEvent("dialog")
    const chosen = first.page.locator("input[type=file]").setInputFiles(join(clone.path, "raft-work.tar"))
    expect((await question).message()).toContain(logFile)
    await (await question).accept()
    await chosen

    await first.page.getByText(/1 file .*raft-work\.tar/).waitFor()
    await first.waitForCode("from the clone")
  })

  browserTest("a second tab takes the history of only the file that it changes, and moves no lesson", async () => {
    const visitor = await newVisitor()
    await withhold(visitor, "worker.js")
    const first = await EditorPage.open(visitor, `${site}editor/#6`)
    const undo = () => first.page.locator(".cm-content").press("ControlOrMeta+z")

    await first.write("// the commitment")
    await first.press("service.ts")
    await first.write("// the service")
    await first.goToStep("Step 1")
    const readingAt = await first.positionOf("Step 1")

    // Besides the code, the second tab stores a bookmark and the position of a splitter.
    const second = await EditorPage.open(visitor, `${site}editor/#6`)
    await second.frame("The lesson").getByRole("heading", { name: "Traps" }).click()
    await second.page.getByRole("separator", { name: /^Resize the lesson/ }).press("ArrowLeft")
    await second.write("// from the second tab")

    await first.press("commitment.ts")
    await first.waitForCode("from the second tab")
    await undo()
    expect(await first.page.locator(".cm-content").innerText()).toBe("// from the second tab")
    expect(await first.positionOf("Step 1")).toBe(readingAt)

    await first.press("service.ts")
    await undo()
    expect(await first.page.locator(".cm-content").innerText()).toMatch(/^import /)
  })

  browserTest("dictating two lines at the end of a long file changes nothing else", async () => {
    const longFile = "// a line\n".repeat(300)
    const visitor = await newVisitor()
    await withhold(visitor, "worker.js")
    const editor = await EditorPage.open(visitor, `${site}editor/#4`, { [logFile]: `${longFile}// the end` })

    await editor.page.locator(".cm-content").press("ControlOrMeta+End")
    await editor.page.locator(".cm-gap:first-child").waitFor({ state: "attached" })
    await editor.page.keyboard.insertText("\n// dictated")
    await editor.waitForCode("dictated")

    const stored = await editor.page.evaluate(`localStorage.getItem("raft-workshop:${logFile}")`)
    expect(stored).toBe(`${longFile}// the end\n// dictated`)
  })

  browserTest("if the storage is blocked, the page says so and still works", async () => {
    const visitor = await newVisitor()
    await withhold(visitor, "types-worker.js")
    await visitor.addInitScript(blockedStorageScript)
    const editor = await EditorPage.open(visitor, `${site}editor/#4`)

    await editor.write(withLine("throw new Error('typed here')"))
    await editor.page.getByRole("alert").locator(".bad", { hasText: "storage" }).waitFor()
    expect(await editor.verdict()).toContain("typed here")
    await editor.frame("The lesson").getByRole("button", { name: "Run search" }).first().waitFor()
  })
})
