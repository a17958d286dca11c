/** Tests the editor on the site that `npm run docs` has built, served as static files. */
import { execFileSync } from "node:child_process"
import { join } from "node:path"
import { describe, expect } from "vitest"
import { logStage, replicationStage } from "../../course/stages.ts"
import { findLevel } from "../../pages/game/levels/index.ts"
import { EditorPage } from "../editor/editor-page.ts"
import { atExperiment, solved } from "../editor/student-work.ts"
import { siteWithVisitors } from "../editor/visitors.ts"
import { accessibilityProblems, browserTest, laptop, outOfSightScript, phone } from "../helpers/browser.ts"
import { SharedClone } from "../helpers/clone.ts"

const { site, newVisitor } = await siteWithVisitors()
const clone = new SharedClone()

const logFile = "projects/04-the-log/index.ts"
const solution = solved(logStage)[logFile] ?? ""
const firstAttempt = atExperiment("4/replace-the-rest")[logFile] ?? ""

/** The solution with one more line in `lastIndex`, and the number of that line. */
const withLine = (code: string): string => solution.replace(/^export function lastIndex.*\n/m, `$&  ${code}\n`)
const addedLine = withLine("HERE").split("\n").indexOf("  HERE") + 1

browserTest("a visitor goes from the front page to a finished project, and needs no network on the way", async () => {
  const page = await (await newVisitor()).newPage()
  await page.goto(site)
  await page.getByRole("link", { name: "Write Raft in your browser", exact: true }).first().click()

  const editor = new EditorPage(page)
  expect(await editor.verdict()).toMatch(/0 of \d+ tests pass[^]*4a\.1[^]*`?lastIndex`? is not written yet[^]*rule 1/)
  await editor.waitUntilLoaded()
  await page.context().setOffline(true)

  // The rule stays hidden until the student says that they have done the experiment.
  await editor.write(firstAttempt)
  expect(await editor.verdict()).toMatch(/Time for an experiment(?![^]*rule \d)/)
  expect(await editor.runCommand("Run search")).toContain("leaders count only what followers have: broken after")
  expect(await editor.output()).toMatch(/^✘ The search found a bug(?![^]*npx)/)
  expect(await page.evaluate(outOfSightScript("#output :is(.heading, .problem)"))).toEqual([])

  await editor.press("See it in the lab")
  const diagnosis = editor.frame("The lab").getByText("n3 removes x=1, although nothing conflicts.").first()
  await diagnosis.waitFor()

  // With a line half typed, the lab still runs the code that was tested.
  await editor.write(`${firstAttempt}\nif (`)
  await editor.errorLine()
  await editor.press("See it in the lab")
  await page.locator("#frames").getByText("Out of date").waitFor()
  await diagnosis.waitFor()
  await editor.write(firstAttempt)

  await editor.press("Tests")
  await editor.press("I've done it, so show the test")
  expect(await editor.verdict()).toMatch(/4e\.\d[^]*rule 1\d/)

  await editor.write(solution)
  expect(await editor.verdict()).toContain("Project 4 is done")
  await editor.frame("The lab").getByText("n3 now obeys project 4").waitFor()

  await editor.press("Lesson")
  const level = findLevel("late-post")
  await editor.frame("The lesson").getByRole("button", { name: "Game: late post" }).click()
  await editor.frame("The game").locator(".board").waitFor()
  await editor
    .frame("The game")
    .locator("body")
    .evaluate(`location.hash = ${JSON.stringify(`late-post/${level?.solution ?? ""}`)}`)
  await editor.frame("The game").locator("#reveal").click()
  await editor.frame("The game").locator("#yours").click()
  await editor.frame("The game").getByText("Yours holds").waitFor()

  await page.getByRole("combobox", { name: "Project" }).selectOption("5")
  await editor.frame("The lesson").getByRole("button", { name: "Lab: lost entry" }).click()
  await editor.frame("The lab").getByRole("button", { name: "A lost message is resent" }).first().waitFor()
  expect(await editor.verdict()).toContain("5a.1")
})

browserTest(
  "project 7's lesson runs the simulator, opens a failing test in the lab, and marks what needs a terminal",
  async () => {
    const editor = await EditorPage.open(await newVisitor(), `${site}editor/#7`, atExperiment("7/keep-the-vote"))

    const output = await editor.runCommand("Run simulation (faults: none)")
    expect(output).toContain("the leader changes more often than the faults can explain")
    await editor.frame("The lesson").getByText("This needs a terminal.").first().waitFor()

    await editor.press("Tests")
    await editor.press("I've done it, so show the test")
    await editor.press("See this test in the lab")
    await editor.frame("The lab").getByText("Test 7f.1 fails").waitFor()
  },
)

browserTest("a failure that an earlier project causes leads to that project", async () => {
  const work = { ...solved(replicationStage), [logFile]: withLine("if (entries.length === 3) return 2") }
  const editor = await EditorPage.open(await newVisitor(), `${site}editor/#5`, work)

  await editor.verdict()
  await editor.press("Find out which project makes it fail")
  expect(await editor.output()).toMatch(/built on the reference +(\d+) of \1[^]*The bug is in your project 4/)
})

browserTest("bad code gets its line, and never a pass", async () => {
  const editor = await EditorPage.open(await newVisitor(), `${site}editor/#4`)
  const atAddedLine = `index.ts:${addedLine}`

  const notLoading = [
    [withLine("const = 3"), "a syntax error", addedLine],
    [withLine("if (base) {"), "lacks its }", addedLine],
    [`import { isQuorom } from "#03-planning"\n${withLine("isQuorom()")}`, 'for import "isQuorom"', 1],
    [`import fs from "node:fs"\n${withLine("fs.rmSync()")}`, 'cannot import "node:fs"', 1],
    [`for (;;) {}\n${solution}`, "this loop does not end", 1],
  ] as const

  for (const [code, problem, line] of notLoading) {
    await editor.write(code)
    expect(await editor.errorLine()).toContain(problem)
    expect(await editor.errorLine()).toContain(`Line ${line}:`)
  }

  const cases = [
    [withLine("while (base) {}"), "did not return within the time limit", atAddedLine],
    [withLine("try { while (base) {} } catch {}"), "did not return within the time limit", atAddedLine],
    [withLine("base.entriez.length"), "Cannot read properties of undefined", atAddedLine],
    // Each iteration is slower than the last, so only the clock can stop this loop.
    [withLine("for (let all = [base]; ; ) all = [...all, base]"), "is undecided", atAddedLine],
  ] as const

  for (const [code, problem, location] of cases) {
    await editor.write(code)
    const verdict = await editor.verdict()

    expect(verdict).toContain(problem)
    expect(verdict).toContain(location)
    expect(verdict).not.toContain("is done")
  }
})

browserTest(
  "a search stays responsive if the code prints much, and is undecided if the clock stops a loop",
  async () => {
    const editor = await EditorPage.open(await newVisitor(), `${site}editor/#4`)

    await editor.write(
      firstAttempt.replace(/^export function lastIndex.*\n/m, "$&for (let i = 0; i < 999; i++) console.log(log)\n"),
    )
    expect(await editor.runCommand("Run search")).toContain("broken after")
    expect(await editor.page.locator("#console details").first().textContent()).toMatch(/^Search[^]*is left out/)

    await editor.write(withLine("for (let all = [base]; ; ) all = [...all, base]"))
    const output = await editor.runCommand("Run search")
    expect(output).toContain(`Undecided: the loop at ${logFile}:${addedLine} was stopped`)
    expect(output).not.toContain("Found")
  },
)

browserTest("an interrupted download says how far it has got, and goes on by itself", async () => {
  const visitor = await newVisitor()
  await visitor.route(/esbuild\.wasm$|04-the-log\/$/, (route) => route.abort())
  const editor = await EditorPage.open(visitor, `${site}editor/#4`, { [logFile]: solution })

  await editor.page.locator("#tests", { hasText: /Loading the editor, [1-9]\d? %.*was interrupted/ }).waitFor()

  await editor.page.locator(".cm-line").getByText("export", { exact: true }).first().click()
  await editor.page.keyboard.press("F12")
  await editor.page.getByText("TypeScript is still loading").waitFor()

  await visitor.unrouteAll()
  await editor.frame("The lesson").getByRole("button", { name: "Show the tests" }).waitFor()
  expect(await editor.verdict()).toContain("Project 4 is done")
})

describe("work is never lost", () => {
  browserTest("it survives a reload and a second tab, passes in a clone, and comes back from there", async () => {
    const visitor = await newVisitor()
    const first = await EditorPage.open(visitor, `${site}editor/#4`)
    await first.write("// from the first tab")
    await first.page.reload()
    await first.waitForCode("from the first tab")

    const second = await EditorPage.open(visitor, `${site}editor/`)
    await second.write(`${solution}\n// from the second tab`)
    await first.waitForCode("from the second tab")
    await second.page.close()

    // Undo takes back what was typed in this tab, and never the other tab's work.
    await first.page.locator(".cm-content").press("ControlOrMeta+z")

    await first.press("Download")
    const [download] = await Promise.all([first.page.waitForEvent("download"), first.press("Download raft-work.tar")])
    await download.saveAs(join(clone.path, "raft-work.tar"))
    execFileSync("tar", ["-xf", "raft-work.tar"], { cwd: clone.path })
    await clone.expectSuccess("test 4", "Project 4 is done")

    clone.write(logFile, `${solution}\n// from the clone`)
    execFileSync("tar", ["-cf", "raft-work.tar", "projects"], { cwd: clone.path })

    // Loading it would replace other work, so the page asks first.
    const question = first.page.waitForEvent("dialog")
    const chosen = first.page.locator("input[type=file]").setInputFiles(join(clone.path, "raft-work.tar"))
    expect((await question).message()).toContain(logFile)
    await (await question).accept()
    await chosen

    await first.page.getByText("Loaded 1 file from raft-work.tar").waitFor()
    await first.waitForCode("from the clone")
  })

  browserTest("dictating two lines at the end of a long file changes nothing else", async () => {
    const longFile = "// a line\n".repeat(300)
    const editor = await EditorPage.open(await newVisitor(), `${site}editor/#4`, { [logFile]: `${longFile}// the end` })

    await editor.page.locator(".cm-content").press("ControlOrMeta+End")
    await editor.page.locator(".cm-gap:first-child").waitFor({ state: "attached" })
    await editor.page.keyboard.insertText("\n// dictated")
    await editor.waitForCode("dictated")

    const stored = await editor.page.evaluate(`localStorage.getItem("raft-workshop:${logFile}")`)
    expect(stored).toBe(`${longFile}// the end\n// dictated`)
  })

  const brokenStorage = {
    full: `Storage.prototype.setItem = () => { throw new DOMException("full", "QuotaExceededError") }`,
    blocked: `for (const name of ["localStorage", "sessionStorage"]) {
      Object.defineProperty(window, name, { get() { throw new DOMException("denied", "SecurityError") } })
    }`,
  }

  browserTest.each(["full", "blocked"] as const)(
    "if the storage is %s, the page says so and still works",
    async (how) => {
      const visitor = await newVisitor()
      await visitor.addInitScript(brokenStorage[how])
      const editor = await EditorPage.open(visitor, `${site}editor/#4`)

      await editor.write(withLine("throw new Error('typed here')"))
      await editor.page.getByRole("alert").getByText("can't store your work").waitFor()
      expect(await editor.verdict()).toContain("typed here")
      await editor.frame("The lesson").getByRole("button", { name: "Run search" }).first().waitFor()
    },
  )
})

browserTest.each([
  { viewport: laptop, colorScheme: "light" },
  { viewport: phone, colorScheme: "dark" },
] as const)("it works by keyboard, at a width of $viewport.width in $colorScheme", async (options) => {
  const work = { [logFile]: withLine("return entries.length") }
  const editor = await EditorPage.open(await newVisitor(options), `${site}editor/#4`, work)
  const { page } = editor
  if (options.viewport === phone) await page.getByRole("button", { name: "Code", exact: true }).press("Enter")

  await editor.waitUntilLoaded()
  await editor.verdict()
  expect(await accessibilityProblems(page)).toEqual([])
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(options.viewport.width)

  // The button puts the cursor in the code, where TypeScript offers the fields of a log.
  await page.locator(".go-to-line").press("Enter")
  await page.keyboard.press("ControlOrMeta+End")
  await page.keyboard.type("\nemptyLog.")
  await page.getByRole("option", { name: "entries" }).waitFor()

  for (const key of ["Shift+ArrowLeft", "Escape", "Tab", "Tab"]) await page.keyboard.press(key)
  expect(await page.evaluate("document.activeElement.textContent")).toBe("Tests")
})

browserTest("other pages load nothing of the editor, even for a visitor who has used it", async () => {
  const visitor = await newVisitor()
  const { page } = await EditorPage.open(visitor, `${site}editor/editor.css`, { [logFile]: solution })

  const requested: string[] = []
  visitor.on("request", (request) => requested.push(request.url()))
  for (const path of ["", "projects/04-the-log/", "lab/index.html", "lab/play.html"]) {
    await page.goto(site + path)
    await page.locator(".vp-doc, .board").first().waitFor()
  }

  expect(requested.filter((url) => url.includes("/editor/"))).toEqual([])
})
