/**
 * Tests that the website that `kit --site` builds has no solutions, no suites, and none of the instructor's private
 * files.
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import MarkdownIt from "markdown-it"
import { afterAll, beforeAll, expect, test } from "vitest"
import { recordPath } from "../../course/skeletons.ts"
import { adaptedRecord } from "../../teach/skeletons/write-record.ts"
import { suitesScript } from "../../editor/build/worker-scripts.ts"
import { filesIn, readFiles } from "../../lib/files.ts"
import { SharedClone } from "../helpers/clone.ts"
import { addPrivateFiles, findCopies, findLines, findPrivate, type PublishedTexts } from "./kit/leaks.ts"

const scratch = mkdtempSync(join(tmpdir(), "workshop-site-"))
const instructor = new SharedClone("my raft") // Vite cannot load files below a folder with # in its name
const { unescapeAll } = new MarkdownIt().utils

/** The site's files as they are. */
let files: PublishedTexts

/** The same, with each page as a visitor reads it. */
let texts: PublishedTexts

/**
 * Empties most of the students' pages, since building them takes a minute. The site has no page that a kit lacks, and
 * `kit.e2e.test.ts` searches all of those. The instructor's pages stay, and so do the front page's links to them.
 */
function emptyMostPages(): void {
  const isKept = (path: string): boolean => !path.endsWith(".md") || /04-the-log|introduction/.test(path)
  const empty = "# Empty\n"

  const pages = ["docs/learn", "docs/reference", "docs/test-your-raft"].flatMap((folder) => filesIn(folder))
  for (const path of pages.filter((page) => !isKept(page))) instructor.write(path, empty)

  const record = adaptedRecord((path, text) => (isKept(path) ? text : empty))
  instructor.write(recordPath, record)
}

beforeAll(async () => {
  addPrivateFiles(instructor)
  emptyMostPages()

  const site = join(scratch, "site")
  await instructor.expectSuccess(
    `kit ${join(scratch, "kit")} --without tests,solutions --site ${site} --ignore-changes`,
    site,
  )

  const contents = readFiles(filesIn(".", site), site)
  files = new Map([...contents].map(([path, bytes]) => [path, String(bytes)]))
  texts = new Map([...files].map(([path, text]) => [path, path.endsWith(".html") ? withoutMarkup(text) : text]))
})

afterAll(() => rmSync(scratch, { recursive: true, force: true }))

/** Returns a page's text without its tags. Syntax highlighting puts each word of a listing in an element of its own. */
function withoutMarkup(html: string): string {
  const withoutTags = html.replace(/<\/?(pre|p|li)\b[^>]*>/g, "\n").replace(/<[^>]*>/g, "")
  return withoutTags.replace(/&#?\w+;/g, (entity) => unescapeAll(entity))
}

test("the students' site has nothing from a solution or a suite", () => {
  const inContract = new Set(["export interface Project {"])
  expect(findLines(texts, inContract), "the search can read the site's listings").not.toEqual([])

  expect(findCopies(texts)).toEqual([])
})

test("the students' site has no editor, whose suites that search would find", async () => {
  const scripts = new Map([["suites.js", await suitesScript()]])
  const leakedSuites = findCopies(scripts).map(({ source }) => source.split("/")[1])
  expect(leakedSuites).toEqual(expect.arrayContaining(["05-log-replication", "06-consensus", "07-leader-election"]))

  expect([...files.keys()].filter((path) => path.startsWith("editor/"))).toEqual([])
  const linksToEditor = [...files].filter(([path, text]) => path.endsWith(".html") && /href="[./]*editor\//.test(text))
  expect(linksToEditor.map(([path]) => path)).toEqual([])

  // These pages render their navigation in the browser.
  for (const name of ["index", "play", "traffic-light"]) {
    expect(files.get(`lab/${name}.html`), name).toContain('"hasEditor":false')
  }
})

test("the students' site has none of the instructor's files, and no page for instructors", () => {
  expect(findPrivate(files)).toEqual([])

  const paths = [...files.keys()]
  const forInstructors = /^(slides|docs\/(teach|contributing|source\/(solutions|tests)))\//
  expect(paths).toContain("docs/learn/introduction.html")
  expect(paths.filter((path) => forInstructors.test(path))).toEqual([])
})
