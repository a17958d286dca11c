/** The benchmark of `workshop grade` for a large class, in which every submission already has its result. */
import { execFileSync } from "node:child_process"
import { rmSync } from "node:fs"
import { join } from "node:path"
import { makeTempFolder } from "#host/temp-folders"
import { outFolderOf } from "../../teach/grade/publish.ts"
import { root } from "../../lib/root.ts"
import { classSize, writeLargeCourse } from "./large-course.ts"
import { printMeasurements } from "./statistics.ts"

const repeats = 3

export async function measureGradebook(): Promise<void> {
  const folder = join(makeTempFolder("bench"), "course")
  await writeLargeCourse(folder)

  const fromNothing = Array.from({ length: repeats }, () => {
    rmSync(outFolderOf(folder), { recursive: true, force: true })
    return secondsToGrade(folder)
  })
  printMeasurements(`gradebook: ${classSize} students and all projects, without out/`, "s", fromNothing)

  const again = Array.from({ length: repeats }, () => secondsToGrade(folder))
  printMeasurements(`gradebook: ${classSize} students and all projects, with out/`, "s", again)
}

/** Times the whole command. It fails if any score is pending. */
function secondsToGrade(folder: string): number {
  const start = performance.now()
  execFileSync(process.execPath, [join(root, "workshop/bin/workshop.js"), "grade", "--course", folder])
  return (performance.now() - start) / 1000
}
