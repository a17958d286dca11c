/** The command `workshop together`. `teach/together/` runs the clusters. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { findSubmissions } from "../grade/collect/find-submissions.ts"
import { isMainWork } from "../grade/collect/source.ts"
import { isCourse, openCourse } from "../grade/settings/course-folder.ts"
import { describeVerdict, formatTogetherPage, resultOf, type Cluster } from "../together/page.tsx"
import { tryTogether } from "../together/together.ts"
import { stateFolder } from "../../lib/roots.ts"
import { print } from "../../lib/text/output.ts"
import { bold, formatList, icon } from "../../lib/text/style.ts"
import { isExample, requireIsolation, requireUnix, type IsolationOptions } from "./isolation.ts"

const limitsPerCluster = { schedules: 1_000, seconds: 60 }

/**
 * `workshop together`: runs a class's servers in one cluster and writes a page showing which of them violated a
 * property. True if some server was tried, and all that were have passed.
 */
export async function together(
  path: string,
  options: IsolationOptions & { readonly course: string },
): Promise<boolean> {
  requireUnix("together")
  const work = findSubmissions(path).work.filter(isMainWork)

  const { course, requireBubblewrap = !isCourse(course) || openCourse(course).settings.requireBubblewrap } = options
  if (requireBubblewrap && !work.every((found) => isExample(path, found))) await requireIsolation(["together", path])

  const clusters: Cluster[] = []
  const add = (cluster: Cluster): void => {
    clusters.push(cluster)
    print(`${icon[resultOf(cluster)]} ${bold(cluster.title)}: ${describeVerdict(cluster)}`)
  }

  const combined = await tryTogether(work, limitsPerCluster, ({ student, verdict }) => {
    add({ title: student, owners: [student, null, null], verdict })
  })
  for (const { members, verdict } of combined) {
    add({ title: `one cluster of ${formatList(members)}`, owners: members, verdict })
  }

  mkdirSync(stateFolder, { recursive: true })
  const file = join(stateFolder, "together.html")
  writeFileSync(file, formatTogetherPage(clusters))
  print(`\n${bold(file)}`)

  const results = clusters.map(resultOf)
  return results.includes("pass") && !results.includes("fail")
}
