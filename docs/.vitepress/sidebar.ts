import type { DefaultTheme } from "vitepress"
import { stages } from "../../workshop/lib/stages.ts"
import type { Document } from "./markdown.ts"
import { rewrite } from "./render.ts"

type Item = DefaultTheme.SidebarItem

/** The groups of the sidebar: which documents they have, and which of these come first. The others are in alphabetical order. */
const groups: readonly {
  readonly text: string
  readonly has: (path: string) => boolean
  readonly first?: readonly string[]
  readonly collapsed?: boolean
}[] = [
  { text: "Workshop days", has: (path) => /^docs\/days\/[^/]+$/.test(path) },
  { text: "Slides", has: (path) => path.startsWith("docs/days/slides/"), collapsed: true },
  { text: "Projects", has: (path) => path.startsWith("projects/") },
  {
    text: "Guides",
    has: (path) => /^(?:docs\/[^/]+|docs\/tla\/.*|[^/]+)\.md$/.test(path) && path !== "README.md",
    first: ["docs/README.md", "docs/student.md", "docs/self-learner.md", "docs/instructor.md", "docs/paper.md"],
  },
  { text: "Decisions", has: (path) => path.startsWith("docs/adr/"), collapsed: true },
]

/** Built from the documents that exist: a new one needs no entry anywhere. Those that fit no group are last. */
export function sidebar(all: readonly Document[]): Item[] {
  const rest = all.filter(({ path }) => path !== "README.md" && !groups.some(({ has }) => has(path)))
  return [
    { text: "Start here", link: "/" },
    ...groups.map(({ text, has, first = [], collapsed = false }) => {
      const place = ({ path }: Document): number => (first.includes(path) ? first.indexOf(path) : first.length)
      const items = all.filter(({ path }) => has(path)).toSorted((a, b) => place(a) - place(b))
      return { text, collapsed, items: text === "Projects" ? projectItems(items) : items.map(item) }
    }),
    { text: "More", items: rest.map(item) },
  ].filter(({ items }: Item) => items === undefined || items.length > 0)
}

/** A project is one entry, with the other documents in its folder below it. */
function projectItems(items: readonly Document[]): Item[] {
  return stages.flatMap(({ n, name, title }) => {
    const own = items.filter(({ path }) => path.startsWith(`projects/${name}/`))
    const spec = own.find(({ path }) => path.endsWith("/README.md"))
    if (!spec) return own.map(item)
    const others = own.filter((each) => each !== spec).map(item)
    return [
      {
        ...item(spec),
        text: `${n}. ${title}`,
        ...(others.length > 0 && { items: others, collapsed: true }),
      },
    ]
  })
}

/** The sidebar's texts are HTML. */
function item({ path, title }: Document): Item {
  return {
    text: title.replaceAll("&", "&amp;").replaceAll("<", "&lt;"),
    link: `/${rewrite(path).replace(/(^|\/)index\.md$/, "$1")}`,
  }
}
