import type { DefaultTheme } from "vitepress"
import { stages } from "../../workshop/lib/stages.ts"
import type { Document } from "./markdown.ts"
import { rewrite } from "./render.ts"

type Item = DefaultTheme.SidebarItem

/** The sidebar groups. A document belongs to the first group whose pattern matches its path. */
const groups = [
  { text: "Workshop days", pattern: /^docs\/days\/[^/]+$/ },
  { text: "Slides", pattern: /^docs\/days\/slides\//, collapsed: true },
  { text: "Projects", pattern: /^projects\// },
  { text: "Guides", pattern: /^(?:docs\/[^/]+|docs\/tla\/.*|[^/]+)$/ },
  { text: "Decisions", pattern: /^docs\/adr\//, collapsed: true },
  { text: "More", pattern: /./ },
]

/** The documents that are listed first in their group. The others are in alphabetical order. */
const first = ["docs/README.md", "docs/student.md", "docs/self-learner.md", "docs/instructor.md", "docs/paper.md"]

/** Builds the sidebar from the existing documents, so new ones are added automatically. */
export function sidebar(all: readonly Document[]): Item[] {
  const rank = ({ path }: Document): number => (first.includes(path) ? first.indexOf(path) : first.length)
  const sorted = all.filter(({ path }) => path !== "README.md").toSorted((a, b) => rank(a) - rank(b))
  const sections = groups.map(({ text, collapsed = false }) => {
    const members = sorted.filter(({ path }) => groups.find(({ pattern }) => pattern.test(path))?.text === text)
    return { text, collapsed, items: text === "Projects" ? projectItems(members) : members.map(item) }
  })
  return [{ text: "Start here", link: "/" }, ...sections.filter(({ items }) => items.length > 0)]
}

/** Each project gets one entry, with the other documents in its folder nested below it. */
function projectItems(all: readonly Document[]): Item[] {
  return stages.map(({ n, name, title }) => {
    const others = all.filter(({ path }) => path.startsWith(`projects/${name}/`) && !path.endsWith("/README.md"))
    const entry = { text: `${n}. ${title}`, link: `/projects/${name}/` }
    return others.length > 0 ? { ...entry, items: others.map(item), collapsed: true } : entry
  })
}

/** Escapes the title, because sidebar labels are rendered as HTML. */
function item({ path, title }: Document): Item {
  return {
    text: title.replaceAll("&", "&amp;").replaceAll("<", "&lt;"),
    link: `/${rewrite(path).replace(/(^|\/)index\.md$/, "$1")}`,
  }
}
