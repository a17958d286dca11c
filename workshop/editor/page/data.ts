/** The data that the editor's page was built with. */
import type { Stage } from "../../course/stages.ts"
import type { Location } from "../../lib/location.ts"
import { pageData } from "../../web/page/common.ts"
import type { EditorData, Heading } from "../build/editor-files.ts"
import { lessonStageOf, pageOfDocument } from "../../course/editor-projects.ts"

export const data = pageData as EditorData

/** The heading above a line of a lesson. */
export function sectionAt({ file, line = 1 }: Location): Heading | undefined {
  return data.headings[file]?.findLast((heading) => heading.line <= line)
}

/** A numbered step of a lesson. `file` and `line` say where it begins. */
export interface Step extends Required<Location> {
  readonly number: number
  readonly title: string
}

/** The steps of a project's lesson in their order, whichever of its pages they are on. */
export function stepsOf(stage: Stage): readonly Step[] {
  const pages = Object.entries(data.headings).filter(([file]) => lessonStageOf(pageOfDocument(file)) === stage)

  const steps = pages.flatMap(([file, headings]) =>
    headings.flatMap((heading, i) => {
      const [, number, title] = /^Step (\d+): (.*)/.exec(heading.title) ?? []
      if (!number || !title) return []

      // A page that begins in the middle of a lesson opens with what its first step needs.
      const opensPage = i === 1 && number !== "1"
      return [{ number: Number(number), title, file, line: opensPage ? 1 : heading.line }]
    }),
  )
  return steps.toSorted((a, b) => a.number - b.number)
}
