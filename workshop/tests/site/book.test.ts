/**
 * Tests the pages that `workshop book` serves in a fresh clone. The clone gets the pages that `npm run docs` has built,
 * to save a build.
 */
import { once } from "node:events"
import { cpSync } from "node:fs"
import { join } from "node:path"
import { createInterface } from "node:readline"
import type { Browser, BrowserContextOptions, Page } from "playwright-core"
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest"
import { documents, rewrite } from "../../book/pages.ts"
import { repositoryUrl } from "../../book/repository.ts"
import { pictureSources } from "../../book/scene-pictures.ts"
import { findLevel } from "../../game/levels/index.ts"
import { git } from "../../lib/git.ts"
import { freePort } from "../../lib/ports.ts"
import { stateFolder } from "../../lib/roots.ts"
import { expectOnlyBookServed } from "../book/only-book-served.ts"
import { addPrivateFiles } from "../teach/kit/leaks.ts"
import { EditorPage, withhold } from "../editor/editor-page.ts"
import {
  accessibilityProblems,
  browserTest,
  hasBrowser,
  laptop,
  launchBrowser,
  outOfSightScript,
  phone,
} from "../helpers/browser.ts"
import { hangTimeoutMs, SharedClone, Terminal } from "../helpers/clone.ts"

/**
 * A student's clone. Its folder has a # in its name, where the book cannot be built. So the tests fail if private files
 * or a student's work trigger a build.
 */
const clone = new SharedClone()
const newcomer = new SharedClone()
const introduction = "docs/learn/introduction.html"
let firstPage: string
let browser: Browser

beforeAll(async () => {
  for (const { path } of [clone, newcomer]) {
    cpSync(join(stateFolder, "book.bin"), join(path, ".workshop/book.bin"))
    git(path, ["init"])
    git(path, ["remote", "add", "origin", repositoryUrl() ?? "none"]) // the front page has this address
  }
  addPrivateFiles(clone)
  if (hasBrowser) browser = await launchBrowser()

  const server = clone.start("book", "--no-open", "--port", String(await freePort()))
  const ended = once(server, "exit")
  for await (const line of createInterface(server.stdout ?? expect.fail())) {
    if (!line.startsWith("http")) continue

    firstPage = line
    return async () => {
      server.kill("SIGINT")
      await ended
    }
  }
  throw new Error("workshop book has ended. If the pages have changed, run npm run skeletons and npm run docs")
})

afterAll(async () => {
  if (hasBrowser) await browser.close()
})

const addressOf = (path: string): string => new URL(`/${path}`, firstPage).href

/** Opens a page. The test fails if it reports an error, or asks another server for anything. */
async function visit(path: string, options: BrowserContextOptions): Promise<Page> {
  const page = await browser.newPage({ reducedMotion: "reduce", ...options })
  page.setDefaultTimeout(hangTimeoutMs)

  const problems: string[] = []
  page.on("pageerror", ({ message }) => problems.push(message))
  page.on("console", (message) => message.type() === "error" && problems.push(message.text()))
  page.on("request", (request) => {
    const address = request.url().replace(/^blob:/, "")
    if (!address.startsWith(addressOf(""))) problems.push(address)
  })
  onTestFinished(async () => {
    await page.close()
    expect(problems).toEqual([])
  })

  await page.goto(addressOf(path))
  if (path.startsWith("lab/")) await page.locator(".board").waitFor()
  else await page.waitForFunction("document.querySelector('#app').__vue_app__ !== undefined")
  await page.evaluate("document.fonts.ready")
  return page
}

test("it opens at the project that the student works on, and serves nothing else of the clone", async () => {
  expect(firstPage).toBe(addressOf("projects/04-the-log/"))

  const secrets = ["course/README.md", "course/", "submissions/ada/projects/04-the-log/index.ts", "NOTES.html"]
  await expectOnlyBookServed(firstPage, [...secrets, ".git/config", "package.json"])
})

test("it refuses an unknown project, and to listen on another address", async () => {
  await clone.expectUsageError("book 12", "12")
  await clone.expectUsageError("book --listen 0.0.0.0", "--listen")
})

/** Escapes the characters that Preact does. */
const escapeAttribute = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll('"', "&quot;").replaceAll("<", "&lt;")

test("every animation is in its page once", async () => {
  const paths = documents().map(({ path }) => rewrite(path).replace(/md$/, "html"))

  for (const { name, animations = [] } of pictureSources().values()) {
    for (const { page, steps } of animations) {
      const responses = paths.filter((path) => path.startsWith(page)).map((path) => fetch(addressOf(path)))
      const texts = await Promise.all(responses.map(async (response) => (await response).text()))

      const [step = ""] = Object.values(steps).slice(-1)
      const caption = typeof step === "string" ? step : step.caption
      const label = `aria-label="${escapeAttribute(caption)}"`
      expect(texts.join().split(label).length - 1, name).toBe(1)
    }
  }
})

browserTest.for([phone, laptop])(
  "at $width pixels, a picture plays by keyboard without moving the text, and leads to the lab and back",
  async (viewport) => {
    const page = await visit(introduction, { viewport })
    expect(await page.locator("#picture-3 button").count(), "what would give the answer away").toBe(0)
    await page.locator("summary").first().click()

    // With reduced motion, an answer shows its end at once.
    const picture = page.locator("#answer-3")
    await picture.locator(".counter", { hasNotText: "1 of" }).waitFor()
    expect(await picture.locator(".counter").innerText()).toBe("4 of 4")

    await picture.getByRole("button", { name: "Start again" }).click()
    await picture.locator(".forward").focus()
    const place = await picture.boundingBox()

    for (const [key, caption] of Object.entries({
      Enter: "it refuses",
      ArrowRight: "one entry earlier",
      Space: "accepts both",
    })) {
      await page.keyboard.press(key)
      await picture.getByRole("img", { name: caption }).waitFor()
      expect(await picture.boundingBox()).toEqual(place)
    }
    expect(await page.evaluate("document.querySelector('#answer-3').getAnimations({ subtree: true }).length")).toBe(0)
    expect(await picture.textContent(), "what the page has not explained yet").not.toMatch(/term|commit|AppendEntries/)

    await picture.getByRole("button", { name: "Start again" }).click()
    await picture.getByRole("link").click()
    await page.locator("#cluster .in-flight", { hasText: /n1 to n3.*x=3/ }).waitFor()

    await page.getByRole("link", { name: "Back to the text" }).click()
    await picture.waitFor()
    await expect.poll(() => page.evaluate(outOfSightScript("#answer-3")), { timeout: hangTimeoutMs }).toEqual([])

    // Paper gets the still pictures.
    await page.emulateMedia({ media: "print" })
    expect(await page.locator("#picture-2 :is(svg, button):visible").getAttribute("aria-label")).toMatch(/^n1 has x=1/)
  },
)

// The answer is left at a middle step, because one that is at its first step plays again when it is unfolded.
browserTest("a visit to the lab keeps a picture's step, and an open answer", async () => {
  const page = await visit(introduction, { viewport: laptop })
  await page.locator("summary").first().click()
  await page.locator("#answer-3").getByText("4 of 4").waitFor()
  await page.locator("#answer-3 .backward").click()
  await page.locator("#picture-2 .forward").click()

  await page.locator("#picture-2 a").click()
  await page.getByRole("link", { name: "Back to the text" }).click()
  await page.locator("#picture-2").getByText("2 of 3").waitFor()
  await page.locator("#answer-3").getByText("3 of 4").waitFor()
})

browserTest(
  "in the introduction's scene, Play leads to the next note, and a message is delivered by hand",
  async () => {
    const page = await visit("lab/index.html#scene=tour&step=32", { viewport: phone })
    await page.getByText("step 32 of").waitFor()
    await page.getByRole("button", { name: "Play", exact: true }).click()
    await page.getByText("step 36 of").waitFor()

    await page.goto(addressOf("lab/index.html#scene=tour&step=39"))
    await page.getByText("step 39 of").waitFor()
    expect(await page.locator("[data-row=n1]").textContent()).toContain("x=5")

    await page.getByRole("button", { name: "in flight" }).click()
    await page.getByRole("button", { name: "Deliver: AppendEntries from n2 to n3" }).click()
    await page.getByRole("heading", { name: "n3 refuses n2's message." }).waitFor()
  },
)

browserTest("the game has the book's header and colours, uses the student's Raft, and leads to a project", async () => {
  const page = await visit("lab/play.html#late-post", { viewport: laptop, colorScheme: "dark" })

  async function looks() {
    const found = []
    for (const viewport of [phone, laptop]) {
      await page.setViewportSize(viewport)
      found.push({
        background: await page.evaluate("getComputedStyle(document.body).backgroundColor"),
        nameX: (await page.getByRole("link", { name: "Raft Workshop" }).boundingBox())?.x,
        links: await page.locator("#site-links a, .VPNavBarMenu a:not([href^=http])").allTextContents(),
      })
    }
    return found
  }

  const inGame = await looks()
  expect(inGame[0]?.links).toContain("Editor")

  await page.goto(addressOf(`lab/play.html#late-post/${findLevel("late-post")?.solution ?? ""}`))
  await page.locator("#reveal").click()
  await page.locator("#yours").click()
  await page.locator(".verdict.good").waitFor()
  expect(await page.locator(".where-to-begin").count()).toBe(0)

  await page.getByRole("link", { name: "Now build it" }).click()
  await page.waitForURL(addressOf("projects/04-the-log/"))
  await expect.poll(looks, { timeout: hangTimeoutMs }).toEqual(inGame)
})

browserTest("the terminal and the game tell somebody who has started nothing where to begin", async () => {
  const terminal = new Terminal(newcomer.start("book", "--no-open", "--port", String(await freePort())))
  const beginning = await terminal.waitFor(/(http:\S+introduction\.html)/)
  const page = await browser.newPage({ reducedMotion: "reduce" })
  onTestFinished(() => page.close())
  page.setDefaultTimeout(hangTimeoutMs)

  await page.goto(new URL(`/lab/play.html#hasty-promise/${findLevel("hasty-promise")?.solution ?? ""}`, beginning).href)
  await page.locator("#reveal").click()
  await page.locator("#yours").click()
  await page.getByText("The level's flawed Raft, not yours").waitFor()

  await page.locator(".where-to-begin", { hasText: "6" }).getByRole("link", { name: "the introduction" }).click()
  await page.waitForURL(beginning)
  await page.getByRole("heading", { name: "Raft in twenty minutes" }).waitFor()
})

/** A script for a page. It finds out by how much the widest block of code is too wide for its column. */
const overflowScript =
  "Math.max(...[...document.querySelectorAll('pre')].map((pre) => pre.scrollWidth - pre.clientWidth))"

browserTest("a lesson's code fits its column, and an answer plays by itself", async () => {
  const page = await visit("projects/07-leader-election/", { viewport: laptop, reducedMotion: "no-preference" })
  expect(await page.evaluate(overflowScript)).toBe(0)

  await page.setViewportSize(phone)
  await page.goto(addressOf("projects/05-log-replication/"))
  const answer = page.locator("details:has(.player)")
  await answer.locator("summary").click()
  await answer.locator(".player").scrollIntoViewIfNeeded()
  await answer.getByRole("img", { name: "matchIndex jumps to 4" }).waitFor()
})

browserTest(
  "a lesson's parts are marked, fit one column and are accessible, and its index leads to a rule",
  async () => {
    const page = await visit("projects/04-the-log/#step-4-store-entries-that-fit", { viewport: laptop })

    expect(await page.locator(".task .wrong-code").first().innerText()).toMatch(/^wrong on purpose.*const kept/is)
    expect(await page.locator(".prediction").last().innerText()).toMatch(/^PREDICT\s+n2 has.*Answer$/s)
    expect(await page.locator(".vp-doc").innerText()).not.toMatch(/Your task\.|Predict\./)

    const widths = "[...document.querySelectorAll('.vp-doc > div > *')].map((block) => block.offsetWidth)"
    expect(await page.evaluate(`new Set(${widths}).size`)).toBe(1)
    expect(await page.evaluate(overflowScript)).toBe(0)

    expect(await accessibilityProblems(page)).toEqual([])
    await page.emulateMedia({ colorScheme: "dark" })
    await page.locator("html.dark").waitFor()
    expect(await accessibilityProblems(page)).toEqual([])

    await page.locator(".outline-link.active", { hasText: "Step 4" }).waitFor()

    const link = page.getByRole("link", { name: "Only a conflict removes entries" })
    expect(await link.isVisible()).toBe(false)

    await page.getByText("Show this page's 15 rules").click()
    await link.click()

    await expect.poll(() => page.evaluate(outOfSightScript("#rule-11")), { timeout: hangTimeoutMs }).toEqual([])
    expect(await page.locator("#rule-11").innerText()).toMatch(/^Rule 11\s+Only a conflict/)

    await page.setViewportSize(phone)
    await page.evaluate("document.querySelector('#step-5-survive-a-late-message').scrollIntoView()")
    await page.getByRole("button", { name: "Step 5: Survive" }).waitFor()
  },
)

browserTest("a terminal's button copies its commands, without prompts or output", async () => {
  const page = await visit("projects/10-the-system/", {
    viewport: laptop,
    permissions: ["clipboard-read", "clipboard-write"],
  })
  const terminal = page.locator(".terminal", { hasText: "cli -p 8002 INCR" })
  await terminal.getByRole("button").click()

  await expect
    .poll(() => page.evaluate("navigator.clipboard.readText()"), { timeout: hangTimeoutMs })
    .toBe("npx workshop cli -p 8001 INCR visits\nnpx workshop cli -p 8002 INCR visits")
})

browserTest("the front page has its game, and a search that takes questions and keeps the answers back", async () => {
  const page = await visit("", { viewport: laptop })
  await page.frameLocator("iframe").locator("#controls .next").waitFor()
  await page.getByRole("button", { name: "Search" }).click()

  const firstResults = async (query: string, count = 5): Promise<string> => {
    const results = page.locator("a.result")
    await page.locator("#localsearch-input").fill("")
    await results.first().waitFor({ state: "detached" })

    await page.locator("#localsearch-input").fill(query)
    await results.first().waitFor()
    const links = (await results.all()).slice(0, count)
    return (await Promise.all(links.map((link) => link.getAttribute("href")))).join(" ")
  }

  expect(await firstResults("lab")).not.toMatch(/CHANGELOG|contributing/i)
  expect(await firstResults("house rules")).toContain("CONTRIBUTING")

  const forFigure = await firstResults("figure 8")
  expect(forFigure).toContain("projects/06-consensus")
  expect(forFigure).not.toMatch(/CHANGELOG|contributing/i)

  expect(await firstResults("why can't a leader commit entries from previous terms", 2)).toContain("projects/06")
  await page.locator("a.result .excerpt", { hasText: "current term" }).first().waitFor()

  for (const [query, answer] of Object.entries({
    "where do I download the course": "docs/learn/#install-nodejs",
    "how do i submit my homework": "in-a-course.html#what-you-hand-in",
    "npm start fails": "docs/learn/#if-the-setup-does-not-work",
    "export grades to Canvas": "docs/teach/",
  })) {
    expect.soft(await firstResults(query, 2), query).toContain(answer)
  }

  expect(await firstResults("what happens if two candidates tie", 1)).toContain("#split-vote")
  expect(await firstResults("Figure 2", 1)).toContain("#figure-2")

  // A question under "Discuss" is found by its own words, and its answer is not shown.
  const question = page.locator("a.result[href$='06-consensus/#question-1']")
  expect(await firstResults("why is commitIndex not saved to disk", 3)).toContain("06-consensus/#question-1")
  expect(await question.innerText()).toMatch(/Why is that harmless\?\s*$/)

  expect(await firstResults("hints and review of project 4", Infinity)).not.toMatch(/HINTS|reviews\//)
})

browserTest("the editor keeps its own copy of a project for any port, and leaves the clone's files alone", async () => {
  const before = clone.read("projects/04-the-log/index.ts")
  const page = await visit("projects/04-the-log/", { viewport: laptop })
  await withhold(page, "types-worker.js")
  await page.getByRole("link", { name: "Write this project in your browser" }).click()
  await page.locator("#notices", { hasText: "clone" }).waitFor()

  // The clone has a solution to this project.
  const editor = new EditorPage(page)
  expect(await editor.verdict()).toMatch(/^Next: 4a\.1 /)

  await editor.write("// typed in the browser")
  await editor.verdict()
  expect(clone.read("projects/04-the-log/index.ts")).toBe(before)

  // Like another port, another visitor has an empty storage.
  await expect.poll(() => clone.read(".backups/editor/work.json"), { timeout: hangTimeoutMs }).toContain("typed in")
  const later = await visit("projects/04-the-log/", { viewport: laptop })
  await withhold(later, "worker.js")
  await later.getByRole("link", { name: "Write this project in your browser" }).click()
  await new EditorPage(later).waitForCode("typed in the browser")
})
