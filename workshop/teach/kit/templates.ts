/** Fills in the templates in `files/`, which have the extension `.in`. */
import { readFileSync } from "node:fs"
import { join, posix } from "node:path"
import { stages } from "../../course/stages.ts"
import { courseRoot, isOwnRepository } from "../../lib/roots.ts"
import { sectionsFor } from "../../lib/text/template.ts"

/** The instructions for coding assistants. */
const assistantFiles = ["AGENTS.md", "CLAUDE.md", ".github/copilot-instructions.md"]

/** @param facts  the sections to keep */
export function templatedFiles(facts: readonly string[]): ReadonlyMap<string, string> {
  const paths = ["README.md", "vitest.config.ts", ...assistantFiles]
  return new Map(paths.map((path) => [path, renderTemplate(path, facts)]))
}

/** The instructions for coding assistants, for a full clone or a student's own repository. */
export function tutorFiles(): ReadonlyMap<string, string> {
  const facts = [isOwnRepository ? "own repository" : "clone", "suites", "solutions"]
  return new Map(assistantFiles.map((path) => [path, renderTemplate(path, facts).trim()]))
}

function renderTemplate(path: string, facts: readonly string[]): string {
  const rows = stages.map(({ n, name, title }) => `| ${n} | [${title}](projects/${name}/README.md) |`)
  const text = readFileSync(join(courseRoot, `workshop/teach/kit/files/${posix.basename(path)}.in`), "utf8")
  return sectionsFor(facts, text).replace("PROJECTS", rows.join("\n"))
}
