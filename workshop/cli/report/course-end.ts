/** What the overview and a finished suite say when there is no project left to do. */
import { skippedProjects } from "../../course/skipped-projects.ts"
import { formatProjects } from "../../course/stages.ts"
import { cyan, green } from "../../lib/text/style.ts"

export function formatCourseEnd(): string {
  const whereToGo = `Where to go from here: ${cyan("docs/learn/after.md")}`
  const skipped = skippedProjects()
  if (skipped.length === 0) return `${green("You have finished every project.")}\n${whereToGo}`

  return [
    green("You have reached the end of the course."),
    whereToGo,
    `You skipped ${formatProjects(skipped)}, which you can still do at any time.`,
  ].join("\n")
}
