/**
 * A submission's id covers every file that its run can read, so that trust never extends to changed code. A comment in
 * project 4 therefore gives project 5 a new id too. But the instructor who voids a submission, or says when it came,
 * means the code of that project, and this file finds the same code under another id.
 */
import { isForwarder, isGiven } from "../../../course/project-files.ts"
import type { Stage } from "../../../course/stages.ts"
import { isUnchanged } from "../collect/recognize.ts"
import { usageOf } from "../collect/used-files.ts"
import { readAllFiles, type Facts, type PackedFiles } from "../facts/facts.ts"

export function haveSameCode({ openSubmission }: Facts, stage: Stage, a: string, b: string): boolean {
  if (a === b) return true

  const first = openSubmission(stage.n, a)
  const second = openSubmission(stage.n, b)
  if (!first || !second) return false

  const code = codeIn(first, stage)
  return code !== "" && code === codeIn(second, stage)
}

/** What the student has written for this project and uses in it, without comments and layout. */
function codeIn(files: PackedFiles, stage: Stage): string {
  const texts = [...usageOf(stage, readAllFiles(files)).used].flatMap(([path, bytes]) => {
    const text = String(bytes)
    const isOwn = !isGiven(path) && !isUnchanged(stage, bytes) && !isForwarder(text)

    return isOwn ? text.replace(path.endsWith(".py") ? layoutInPython : layout, "") : []
  })

  return texts.join("")
}

const layout = /\/\/.*|\/\*[^]*?(\*\/|$)|[\s;]/g

/** In Python, indentation is code. */
const layoutInPython = /[ \t]{0,200}#.*|[\r\n]/g
