/** Tests that the editor in the browser gives the same verdicts as `workshop test`, and shows the same failure. */
import { readdirSync } from "node:fs"
import { join } from "node:path"
import type { Browser, Page } from "playwright-core"
import { afterAll, beforeAll, describe, expect } from "vitest"
import { parseStage } from "../../course/stages.ts"
import { editorStages } from "../../course/editor-projects.ts"
import { loadMutants } from "../../test-runner/bundle/load-mutants.ts"
import { verdictInBrowser, verdictInNode } from "../editor/both-hosts.ts"
import { hostSite, siteFolder } from "../editor/hosted-site.ts"
import { solved } from "../editor/student-work.ts"
import { browserTest, hasBrowser, launchBrowser } from "../helpers/browser.ts"
import { weeklyIf } from "../helpers/weekly.ts"

let browser: Browser
let page: Page
let workerUrl: string

const site = await hostSite(afterAll)

beforeAll(async () => {
  if (!hasBrowser) return

  const workerFolder = readdirSync(join(siteFolder, "editor")).find((name) => /^[\da-f]{12}$/.test(name))
  workerUrl = `${site}editor/${workerFolder ?? ""}`

  browser = await launchBrowser()
  page = await browser.newPage()
  await page.goto(`${site}editor/editor.css`)
})

afterAll(async () => {
  if (hasBrowser) await browser.close()
})

/** Planted bugs that fail in different ways, and correct variants that differ much from the reference. */
const sample: Readonly<Record<number, { readonly bugs: readonly string[]; readonly variants: readonly string[] }>> = {
  3: { bugs: ["call-ignores-low-round"], variants: [] },
  4: { bugs: ["log-last-is-length", "log-entries-spread"], variants: ["richer-result"] },
  5: { bugs: ["rep-match-guess", "next-past-end"], variants: ["one-class"] },
  6: { bugs: ["commit-old-term", "commit-if-one-voter"], variants: [] },
  7: { bugs: ["count-old-votes", "timer-not-reset-on-grant"], variants: ["one-class"] },
}

async function expectSameVerdict(
  project: number,
  work: Parameters<typeof verdictInNode>[1],
  isDone: boolean,
): Promise<void> {
  const stage = parseStage(String(project))
  const [inNode, inBrowser] = await Promise.all([
    verdictInNode(stage, work),
    verdictInBrowser(page, workerUrl, stage, work),
  ])

  expect(inBrowser).toEqual(inNode)
  expect(inBrowser.isDone).toBe(isDone)
}

describe.each(editorStages)("project $n", (stage) => {
  const { bugs = [], variants = [] } = sample[stage.n] ?? {}
  const mutants = Object.values(loadMutants(stage)).flat()
  const withMutant = (id: string) =>
    solved(stage, mutants.find((each) => each.id === id) ?? expect.fail(`no mutant ${id}`))

  // In CI, each project gets one run that passes and one that fails.
  browserTest("the reference solution", () => expectSameVerdict(stage.n, solved(stage), true))
  browserTest("the skeleton", weeklyIf(true), () => expectSameVerdict(stage.n, {}, false))

  for (const [i, id] of bugs.entries()) {
    browserTest(`the planted bug ${id}`, weeklyIf(i > 0), () => expectSameVerdict(stage.n, withMutant(id), false))
  }
  for (const id of variants) {
    browserTest(`the variant ${id}`, weeklyIf(true), () => expectSameVerdict(stage.n, withMutant(id), true))
  }
})
