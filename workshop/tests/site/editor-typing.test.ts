/** Tests what it is like to type in the editor: what stays in place, what the keys do, and how much room there is. */
import { expect } from "vitest"
import { EditorPage, withhold } from "../editor/editor-page.ts"
import { finishedLog, withLine } from "../editor/student-work.ts"
import { siteWithVisitors } from "../editor/visitors.ts"
import { accessibilityProblems, browserTest, laptop, phone } from "../helpers/browser.ts"

const { site, newVisitor } = await siteWithVisitors()

/** Does to the results what Chrome's translator does. */
const translateScript = `for (const element of document.querySelectorAll("#results *:not(code)")) {
  for (const node of [...element.childNodes].filter((child) => child instanceof Text)) {
    node.replaceWith(Object.assign(document.createElement("font"), { textContent: node.data }))
  }
}`

browserTest("a student types a line, looks up types, and reads the console of a translated page", async () => {
  const editor = await EditorPage.open(await newVisitor({ viewport: { width: 320, height: 640 } }), `${site}editor/#4`)
  await fitNarrowPhone(editor)
  await editor.page.setViewportSize(laptop)
  await editor.waitUntilLoaded()

  // Loading TypeScript and the lessons takes seconds, so these steps share one editor.
  await typeFirstLine(editor)
  await readTranslatedConsole(editor)
  await useKeyboardOnly(editor)
  await lookUpTypes(editor)
})

/** The editor fits a narrow phone, and has room for code on one that is held sideways. */
async function fitNarrowPhone(editor: EditorPage): Promise<void> {
  const { page } = editor
  const width = () => page.evaluate("document.documentElement.scrollWidth")

  expect(await width()).toBe(320)
  await editor.press("Code")
  await editor.verdict()
  expect(await width()).toBe(320)

  await page.setViewportSize({ width: phone.height, height: phone.width })
  expect((await page.locator(".cm-scroller").boundingBox())?.height).toBeGreaterThan(200)

  await page.setViewportSize(phone)
  await editor.press("Lesson")
}

/** The verdict and a hint stay in place while a line is half typed, and Enter ends the line. */
async function typeFirstLine(editor: EditorPage): Promise<void> {
  const { page } = editor
  await editor.press(/^Go to index/)
  await editor.press(/^Show hint 1/)

  const results = () => Promise.all([page.locator("#tests").innerText(), page.locator(".hint").boundingBox()])
  const before = await results()

  // Each piece is inserted at once. On a busy machine, any of its keys could otherwise be followed by a pause.
  await page.keyboard.press("Shift+End")
  const pieces = [
    ["return lo", "Cannot find name 'lo'"],
    ["g.", "Expected identifier"],
    ["entr", "'entr' does not exist"],
  ] as const

  for (const [piece, error] of pieces) {
    await page.keyboard.insertText(piece)
    await page.locator("#status", { hasText: error }).locator(".out-of-date").waitFor()
    expect(await results()).toEqual(before)
  }

  // Ctrl-S works with the focus in the lesson too.
  await editor.frame("The lesson").getByRole("heading").first().click()
  await page.keyboard.press("ControlOrMeta+s")
  expect(await editor.verdict()).toMatch(/4a\.1[^]*undefined/)

  await page.locator(".cm-content").focus()
  await page.keyboard.type("ies.length")
  expect(await editor.verdict()).toMatch(/4a\.1[^]*lastTerm/)

  await page.keyboard.press("Enter")
  expect((await page.locator(".cm-activeLine").innerText()).trim()).toBe("")

  await page.locator("#tests").press("ControlOrMeta+z")
  await editor.waitForCursorIn("return log.entr")
}

/** The console has what passing code prints, and a translated page stays up to date. */
async function readTranslatedConsole(editor: EditorPage): Promise<void> {
  await editor.verdict()
  await editor.page.evaluate(translateScript)

  await editor.write(`console.log("loaded")\n${withLine("console.table(log.base)")}`)
  expect(await editor.isDone()).toBe(true)
  expect(await editor.page.locator(".progress").innerText()).not.toMatch(/^0 of/)

  await editor.press(/^Console [\d,]+/)
  expect(await editor.page.locator("#console").innerText()).toMatch(/^Test 4a\.1[^]*{ index: 0, term: 0 }/)
  expect(await editor.page.locator("#console").textContent()).toContain("loaded")
  await editor.press("Tests")
}

/** The page is accessible on a phone in the dark theme, and on a laptop in the light one. */
async function useKeyboardOnly(editor: EditorPage): Promise<void> {
  const { page } = editor

  for (const [viewport, colorScheme] of [
    [phone, "dark"],
    [laptop, "light"],
  ] as const) {
    await editor.write(withLine("return log.entries.length"))
    await page.setViewportSize(viewport)
    await page.emulateMedia({ colorScheme })
    if (viewport === phone) await page.getByRole("button", { name: "Code", exact: true }).press("Enter")

    await editor.verdict()
    expect(await accessibilityProblems(page)).toEqual([])
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(viewport.width)

    // The button puts the cursor in the code, where TypeScript offers the fields of a log.
    await page.locator(".go-to-line").press("Enter")
    await page.keyboard.press("ControlOrMeta+End")
    await page.keyboard.type("\nemptyLog.")
    await page.getByRole("option", { name: "entries" }).waitFor()

    for (const key of ["Shift+ArrowLeft", "Escape", "Tab", "Tab"]) await page.keyboard.press(key)
    expect(await page.evaluate("document.activeElement.textContent")).toBe("Tests")
  }
}

/** Types are at hand: a name's fields, its definition, parameters and completions. */
async function lookUpTypes(editor: EditorPage): Promise<void> {
  const { page } = editor
  await editor.write(finishedLog)
  await page.getByRole("combobox", { name: "Project" }).selectOption("5")

  const name = page.locator(".cm-line", { hasText: "function lead" }).getByText("RaftNode").first()
  await name.click()
  for (const key of ["ControlOrMeta+k", "ControlOrMeta+i"]) await page.keyboard.press(key)
  expect(await page.locator(".description").innerText()).toMatch(/^interface RaftNode[^]*voted for[^]*votedFor/)

  for (const goBack of [() => page.keyboard.press("Alt+ArrowLeft"), () => page.goBack()]) {
    await page.keyboard.press("F12")
    await editor.waitForCursorIn("interface RaftNode")
    await goBack()
    await editor.waitForCursorIn("function lead")
  }

  // A handler's body gets its closing brace, a call shows its parameters, and a field its type.
  await page.keyboard.press("ControlOrMeta+End")
  await page.keyboard.insertText("const handlers = [(node: RaftNode) => ,]")
  for (const key of ["ArrowLeft", "ArrowLeft", "{", "Enter"]) await page.keyboard.press(key)
  await page.keyboard.type("termAt(node.log, node.")
  await page.locator(".parameters b", { hasText: "index: Index" }).waitFor()
  await page.getByRole("option", { name: /^leader\s*string \| null/ }).waitFor()

  await page.keyboard.type("commitIndex as Index)")
  await page.locator(".error-line", { hasText: "Cannot find name 'Index'" }).waitFor()

  // Other names begin with `node` too, so the list is open, but the name is complete.
  await page.keyboard.type("\nconst nodes = []\nnode")
  await page.getByRole("option", { name: "nodes", exact: true }).waitFor()
  await editor.errorLine()
  await page.keyboard.press("Enter")
  expect((await page.locator(".cm-activeLine").innerText()).trim()).toBe("")

  // The lessons mention a terminal only where they start real servers.
  const lesson = await page.frameLocator('iframe[name="projects/04-the-log/"]').locator("main").innerText()
  expect(lesson).toContain("Run the fuzzer now.")
  expect(lesson).not.toMatch(/npx |npm |terminal/)
}

browserTest("the code has room, and the panes can be resized and folded, and stay so", async () => {
  const visitor = await newVisitor()
  await withhold(visitor, "worker.js")
  const editor = await EditorPage.open(visitor, `${site}editor/#4`)
  const { page } = editor
  const codeBox = async () => (await page.locator(".cm-scroller").boundingBox()) ?? expect.fail("the code is hidden")

  const initial = await codeBox()
  const nextLine = await page.locator(".cm-line").nth(20).boundingBox()
  expect(nextLine?.y).toBeLessThan(initial.y + initial.height)

  await page.getByRole("separator", { name: /^Resize the lesson/ }).hover()
  await page.mouse.down()
  await page.mouse.move(320, 300)
  await page.mouse.up()
  expect((await codeBox()).x).toBeCloseTo(320)

  const splitter = page.getByRole("separator", { name: /^Resize the code/ })
  await splitter.press("ArrowUp")
  expect((await codeBox()).height).toBeLessThan(initial.height)
  await splitter.press("Enter")
  await page.locator("#tests").waitFor({ state: "hidden" })

  const arranged = await codeBox()
  await page.reload()
  expect(await codeBox()).toEqual(arranged)

  await editor.write(`      // ${"word ".repeat(40)}\n`)
  await page.locator(".cm-line span", { hasText: "word word" }).waitFor() // highlighting may come after the text
  const [first = 0, second] = await page.evaluate<number[]>(
    "[...document.querySelector('.cm-line span').getClientRects()].map(({ left }) => left).filter((left) => left < 600)",
  )
  expect(second).toBeGreaterThan(first)
})
