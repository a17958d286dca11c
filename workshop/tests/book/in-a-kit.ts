/**
 * Tests of `workshop book` in a student's kit. `kit.e2e.test.ts` calls these functions, since it has already made a
 * kit. A build of the book is slow, so the checks share one.
 */
import { expect, onTestFinished } from "vitest"
import { filesIn } from "../../lib/files.ts"
import { freePort } from "../../lib/ports.ts"
import { hasBrowser, laptop, launchBrowser, phone } from "../helpers/browser.ts"
import { hangTimeoutMs, Terminal, type Repository } from "../helpers/clone.ts"
import { expectOnlyBookServed } from "./only-book-served.ts"

export async function expectBookToWork(student: Repository): Promise<void> {
  const start = async (command: string) =>
    new Terminal(student.start(command, "--no-open", "--port", String(await freePort())))

  student.write("projects/04-the-log/index.ts", "const const")
  student.write("projects/04-the-log/notes.md", "<div> ![](missing.png)")
  student.write("README.md", "# Mine\n\nA <b>note, and [a secret](private/key.md).")
  student.write("private/key.md", "secret")

  // Remove the links to source files, so that the book has fewer pages and is built sooner. `site/book.test.ts` tests a
  // complete book.
  for (const path of filesIn("projects", student.path).filter((file) => file.endsWith(".md"))) {
    student.write(path, student.read(path).replace(/\]\([^)]*\.ts\)/g, "]"))
  }

  const first = await start("book")
  const address = await first.waitFor(
    /^Building[^]*README.md is shown as plain text[^]*(http:\S+\/)projects\/04-the-log\//,
  )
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
  if (hasBrowser) await browse(address)
  await first.end()

  // Work on a project causes no build.
  student.solve("04-the-log")
  student.write("projects/04-the-log/notes.md", "More notes")
  const second = await start("book")
  expect(await second.waitFor(/^([^]*)http:/)).not.toContain("Building")
  await second.end()

  // A changed page, such as `update` brings, does cause a build. `lab` starts that build when a page of the book is
  // requested.
  student.write("docs/learn/after.md", "# Corrected")
  const lab = await start("lab")
  await fetch(await lab.waitFor(/(http:\S+\/)lab\//))
  await lab.waitFor(/Building the book/)
  await lab.end()
}

/** Goes from the introduction to the lab, although the student's code does not compile. */
async function browse(address: string): Promise<void> {
  const browser = await launchBrowser()
  onTestFinished(() => browser.close())

  for (const viewport of [phone, laptop]) {
    const page = await browser.newPage({ viewport, reducedMotion: "reduce" })
    page.setDefaultTimeout(hangTimeoutMs)

    await page.goto(`${address}docs/learn/introduction.html`)
    await page.locator("#picture-2 a").click()
    await page.getByText("Does n3 accept n1's message?").waitFor()

    await page.goto(`${address}lab/`)
    await page.getByText(/04-the-log.index.ts:1/).waitFor()
    await page.getByRole("button", { name: "Use the reference Raft" }).click()
    await page.getByText("x=1 is committed").first().waitFor()
  }
}

/** A kit without planted bugs does not have the game. */
export async function expectMissingGameToBeExplained(student: Repository): Promise<void> {
  await student.expectUsageError(
    "play late-post",
    /this kit has none.* website for students, at lab\/play\.html#late-post/,
  )
}
