/** "Now build it" leads from the game to a first step in the course. */
import { pageData } from "../../web/page/common.ts"
import { Panel } from "../../web/page/panel.tsx"
import type { GameData } from "../backend.ts"

const { isStaticSite, isNewcomer = false, cloneCommands = [], projects } = pageData as GameData

interface ProjectProps {
  /** The number of the project that the game has just spoken of. */
  readonly project?: number | undefined
}

const pageOf = (project: number): string => `../projects/${projects[project - 1] ?? ""}/`

/**
 * Tells a student who has not started any project to begin with project 1. It is shown above "Now build it", which
 * leads to a project in the middle of the course.
 */
export function WhereToBegin({ project }: ProjectProps) {
  if (!isNewcomer || project === undefined) return null

  return (
    <p class="where-to-begin">
      New here? Project {project} comes later. Begin with <a href="../docs/learn/introduction.html">the introduction</a>
      , then <a href={pageOf(1)}>project 1</a>.
    </p>
  )
}

/**
 * Shows the "Now build it" button. In a clone, it links to the project's page. On the static website, the visitor has
 * no clone yet, so it opens instructions for getting one.
 */
export function BuildIt({ project = 1 }: ProjectProps) {
  const page = pageOf(project)
  if (!isStaticSite) {
    return (
      <a class="button" href={page}>
        Now build it
      </a>
    )
  }

  const commands = [...cloneCommands, "npm ci", "npm start"].join("\n")
  const where = cloneCommands.length > 0 ? "a terminal" : "a clone of the course's repository"
  return (
    <Panel name="Now build it">
      <h2>Your first step</h2>
      <p>
        You need <a href="https://nodejs.org/">Node.js</a> 20.19 or later. Run these commands in {where}:
      </p>
      <pre class="commands">{commands}</pre>
      <p>
        The last one shows you a few lines of code to write. After that, your own database answers its first client.
      </p>
      <p>
        To see what lies ahead, <a href={page}>read project {project}</a>.
      </p>
    </Panel>
  )
}
