/**
 * Tests of `workshop book` in a student's kit. `kit.e2e.test.ts` calls these functions, since it has already made a
 * kit. A build of the book is slow, so the checks share one.
 */
import { expect, onTestFinished } from "vitest"
import { filesIn } from "../../lib/files.ts"
import { freePort } from "../../lib/ports.ts"
import { hasBrowser, laptop, launchBrowser } from "../helpers/browser.ts"
import { hangTimeoutMs, Terminal, type Repository } from "../helpers/clone.ts"
import { expectOnlyBookServed } from "./only-book-served.ts"

const introduction = "docs/learn/introduction.md"

/** The warning about the student's front page comes once the whole book is there, and so at once if it was saved. */
const aboutFaultyPage = /README\.md/

const firstLine = /^(.*)\n/

export async function expectBookToWork(student: Repository): Promise<void> {
  const start = async (command: string) =>
    new Terminal(student.start(command, "--no-open", "--port", String(await freePort())))

  // Most pages are emptied, so that the book is built sooner.
  const pages = ["docs", "projects"].flatMap((folder) => filesIn(folder, student.path))
  for (const path of pages.filter((file) => file.endsWith(".md") && file !== introduction)) {
    student.write(path, "# Empty")
  }

  student.write("projects/04-the-log/index.ts", "const const")
  student.write("projects/04-the-log/notes.md", "<div> ![](missing.png)")
  student.write("README.md", `# Mine\n\nA <b>note, [a secret](private/key.md) and [a page](${introduction}).`)
  student.write("private/key.md", "secret")

  const first = await start("book")
  const address = await first.waitFor(/(http:\S+\/)projects\/04-the-log\//)
  if (hasBrowser) await browse(address)

  // Nobody has opened the front page, so this warning shows that the whole book has been built.
  await first.waitFor(aboutFaultyPage)
  const sealed = filesIn("sealed", student.path).slice(0, 1)
  await expectOnlyBookServed(address, [
    ...sealed,
    "private/key.md",
    "private/key.html",
    "kit.json",
    "lab/raft-reference.js",
    "editor/index.html",
    "docs/learn/browser.html",
  ])
  await first.end()

  // Work on a project causes no build, and `lab` serves the book too.
  student.solve("04-the-log")
  student.write("projects/04-the-log/notes.md", "More notes")
  const lab = await start("lab")
  const page = await fetch(`${await lab.waitFor(/(http:\S+\/)lab\//)}docs/learn/introduction.html`)
  expect(await page.text()).toContain('id="picture-3"')
  await lab.end()

  const second = await start("book")
  expect(await second.waitFor(firstLine)).toMatch(aboutFaultyPage)
  await second.end()

  // A changed page, such as `update` brings, does cause a build. There is no need to wait for its end.
  student.write(introduction, "# Corrected")
  const third = await start("book")
  expect(await third.waitFor(firstLine)).not.toMatch(aboutFaultyPage)
  await third.end()
}

/** Goes from the first lesson through the search to the introduction and the lab, with code that does not compile. */
async function browse(address: string): Promise<void> {
  const browser = await launchBrowser()
  onTestFinished(() => browser.close())

  const page = await browser.newPage({ viewport: laptop, reducedMotion: "reduce" })
  page.setDefaultTimeout(hangTimeoutMs)

  await page.goto(`${address}projects/04-the-log/`)
  await page.waitForFunction("document.querySelector('#app').__vue_app__ !== undefined")
  await page.getByRole("button", { name: "Search" }).click()
  await page.locator("#localsearch-input").fill("leader")
  await page.locator("a.result[href*=introduction]").first().click()

  await page.locator("#picture-3 a").click()
  await page.locator("#verdict", { hasText: /n3.* n1.*\?/ }).waitFor()
  expect(await page.locator("#site-links a").allTextContents()).not.toContain("Editor")

  await page.goto(`${address}lab/`)
  await page.getByText(/04-the-log.index.ts:1/).waitFor()
  await page.getByRole("button", { name: "Use the reference Raft" }).click()
  await page
    .getByText(/x=1.* committed/)
    .first()
    .waitFor()
}
