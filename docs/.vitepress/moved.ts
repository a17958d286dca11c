/** Keeps the addresses of release 3.0.0's site alive. */
import { dirname, relative } from "node:path/posix"
import { formatDocument, html, Markup } from "../../workshop/web/markup.ts"
import type { Document } from "./markdown.ts"
import { rewrite } from "./render.ts"

/** Where each page below `docs/` went. If it was split, a link to one of its headings goes to the part that has it. */
const moved: Readonly<Record<string, readonly string[]>> = {
  student: ["learn/working", "learn/README", "learn/debugging", "learn/in-a-course", "reference/README"],
  "self-learner": ["learn/README", "learn/evenings"],
  prepare: ["learn/in-a-course"],
  introduction: ["learn/introduction"],
  "raft-first": ["learn/raft-first"],
  languages: ["learn/languages", "reference/language-protocol"],
  after: ["learn/after"],
  links: ["learn/after"],
  "days/evenings": ["learn/evenings"],
  instructor: ["teach/README", "teach/five-days", "teach/semester"],
  grading: ["teach/grading"],
  exam: ["teach/exam"],
  kit: ["teach/kit"],
  "own-raft": ["test-your-raft/README", "test-your-raft/protocol", "test-your-raft/verdict"],
  mit: ["test-your-raft/mit"],
  glossary: ["reference/glossary"],
  paper: ["reference/paper"],
  green: ["reference/green"],
  operating: ["reference/operating"],
  performance: ["reference/operating"],
  "non-goals": ["reference/non-goals"],
  "one-test-run": ["contributing/one-test-run"],
}

const addressOf = (path: string): string => rewrite(path).replace(/\.md$/, ".html")

/** Returns a page for each old address, which sends the browser on. */
export function redirects(all: readonly Document[]): ReadonlyMap<string, string> {
  const guides = Object.entries(moved).map(
    ([old, parts]) =>
      [`docs/${old}.md`, parts.flatMap((part) => all.filter(({ path }) => path === `docs/${part}.md`))] as const,
  )
  const days = all
    .filter(({ path }) => path.startsWith("docs/teach/days/"))
    .map((day) => [day.path.replace("teach/", ""), [day]] as const)
  const existing = [...guides, ...days].filter(([, parts]) => parts.length > 0) // the students' site has fewer pages
  return new Map(existing.map(([old, parts]) => [addressOf(old), formatRedirect(old, parts)]))
}

function formatRedirect(old: string, parts: readonly Document[]): string {
  const targets = parts.map(({ path, anchors }) => ({
    to: relative(dirname(old), addressOf(path)),
    anchors: [...anchors],
  }))
  const script = `const all = ${JSON.stringify(targets)}
    location.replace((all.find(({ anchors }) => anchors.includes(location.hash.slice(1))) ?? all[0]).to + location.hash)`
  return formatDocument(
    "Moved",
    new Markup(`<script>${script}</script>`),
    html`<a href="${targets[0]?.to}">This page has moved.</a>`,
  )
}
