/** "Now build it" leads from the game to a first step in the course. */
import { editor, pageData } from "../../web/page/common.ts"
import { Panel } from "../../web/page/panel.tsx"
import type { GameData } from "../backend.ts"

const { isStaticSite, hasEditor = false, isNewcomer = false, projects } = pageData as GameData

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
  if (editor || !isNewcomer || project === undefined) return null

  return (
    <p class="where-to-begin">
      New here? Project {project} comes later. Begin with <a href="../docs/learn/introduction.html">the introduction</a>
      , then <a href={pageOf(1)}>project 1</a>.
    </p>
  )
}

/**
 * Shows the "Now build it" button. In a clone, it links to the project's page. On the static website, the visitor has
 * no clone yet, so it leads to the editor or, on a class's site, opens instructions for getting a clone.
 */
export function BuildIt({ project = 1 }: ProjectProps) {
  if (editor) return null // the player is building it already

  const page = pageOf(project)
  if (!isStaticSite || hasEditor) {
    return (
      <a class="button" href={isStaticSite ? "../editor/" : page}>
        Now build it
      </a>
    )
  }

  return (
    <Panel name="Now build it">
      <h2>Your first step</h2>
      <p>
        You need <a href="https://nodejs.org/">Node.js</a> 20.19 or later. Run this command in your clone of the
        course's repository:
      </p>
      <pre class="commands">npm start</pre>
      <p>It shows you a few lines of code to write. After that, your own database answers its first client.</p>
      <p>
        To see what lies ahead, <a href={page}>read project {project}</a>.
      </p>
    </Panel>
  )
}
