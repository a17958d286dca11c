/** Checks the pages of the five days and the guided reviews against the code that they describe. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { capstone } from "../../course/capstone.ts"
import { reviewOf } from "../../course/reviews.ts"
import { folder, stages, type Stage } from "../../course/stages.ts"
import { typeScriptFilesIn } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { parseDocument } from "../../book/markdown.ts"
import { loadMutants } from "../../test-runner/bundle/load-mutants.ts"
import { applyEdits } from "../../test-runner/suite/mutants.ts"

const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")
const withoutSpaces = (code: string): string => code.replace(/\s/g, "")

const stagesOfTheDays = stages.filter(({ days }) => days.length > 0)

/** The code that a marker names, which is `from the reference` or `from the variant ID`. */
function codeNamedBy(marker: string, stage: Stage): string {
  const variant = loadMutants(stage).variants.find(({ id }) => marker === `from the variant ${id}`)
  if (!variant) expect(marker).toBe("from the reference")

  const solution = folder("solutions", stage)
  const texts = typeScriptFilesIn(solution).map((path) => {
    const edits = variant?.edits.filter(({ file = "index.ts" }) => path === `${solution}/${file}`)
    return applyEdits(read(path), edits ?? [], path)
  })
  return texts.join("\n")
}

test.for(stagesOfTheDays)("the days that the overview shows for project $n lead to it and to its review", (stage) => {
  const pages = stage.days.map((day) => read(`docs/learn/days/day-${day}.md`))
  for (const page of pages) expect(page).toContain(`${folder("projects", stage)}/README.md`)

  const review = reviewOf(stage) ?? expect.fail("the project has no review")
  expect(pages.at(-1)).toContain(review)
})

test.for([0, 1, 2, 3, 4])("day %i shows its scenes, and does not send the reader to a terminal for them", (day) => {
  const path = `docs/learn/days/day-${day}.md`
  const { pictures, fences } = parseDocument(path, read(path))
  const commands = fences.flatMap(({ lines }) => lines.map(({ text }) => text))

  expect(pictures).not.toEqual([])
  expect(commands.filter((command) => /workshop lab [a-z]/.test(command))).toEqual([])
})

test.for(stagesOfTheDays)("the review of project $n quotes only code that verify runs", (stage) => {
  const path = reviewOf(stage) ?? expect.fail("the project has no review")
  expectQuotations(path, (marker) => codeNamedBy(marker, stage))
})

test("the capstone's review quotes its answer, whose adapter is the empty one, filled in", () => {
  expectQuotations(capstone.review, () => read(`${capstone.solution}/raft.ts`))

  const plumbingOf = (path: string) => read(path).split("// Your Raft calls the next four methods")[1]
  expect(plumbingOf(`${capstone.solution}/adapter.ts`) ?? "missing").toBe(plumbingOf(capstone.emptyAdapter))
})

function expectQuotations(path: string, codeFor: (marker: string) => string): void {
  const { fences } = parseDocument(path, read(path))
  const quotations = fences.filter(({ language, comment }) => language === "ts" || comment?.startsWith("from "))
  expect(quotations).not.toEqual([])

  for (const { comment = "", line, lines } of quotations) {
    const code = withoutSpaces(codeFor(comment))
    const quoted = lines.map(({ text }) => text).join("\n")

    const outdated = quoted.split("// …").filter((passage) => !code.includes(withoutSpaces(passage)))
    expect(outdated, `${path}:${line}`).toEqual([])
  }
}
