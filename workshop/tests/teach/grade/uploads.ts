/** Packs files as students do, and collects them. */
import AdmZip from "adm-zip"
import { parseStages } from "../../../course/stages.ts"
import { collect } from "../../../teach/grade/collect/collect.ts"
import { person } from "../../helpers/course.ts"
import { studentFile } from "../../helpers/student-work.ts"

export const logFile = "projects/04-the-log/index.ts"

export function zip(files: Readonly<Record<string, string | Buffer>>): Buffer {
  const archive = new AdmZip()
  for (const [path, text] of Object.entries(files)) {
    archive.addFile(path, Buffer.from(text)).header.time = new Date(2027, 0)
  }
  return archive.toBuffer()
}

/** The text of a correct project 4. */
export const correctLog = (): string => studentFile(logFile)

/** Collects one upload for one project. */
export function collectFrom(folder: string, project = "4") {
  const work = [{ authors: [person("ada")], folder }]
  const collected = collect({ work, fetched: [] }, parseStages(project), { source: "", time: 0 })
  const entries = collected.flatMap(({ collection }) => collection.entries)

  return {
    entries,
    /** The text of project 4's `index.ts` in each submission. */
    texts: collected.flatMap(({ submissions }) => [...submissions.values()].map((files) => String(files.get(logFile)))),
    unreadable: entries.find((entry) => entry.unreadable !== undefined)?.unreadable,
    remarks: entries[0]?.remarks ?? [],
  }
}
