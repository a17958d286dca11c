/** Tells GitHub's workflows whether a student works in this repository: see `.github/workflows/whose.yml`. */
import { isWrittenByStudents } from "../course/skeletons.ts"
import { findUnrecorded } from "../teach/skeletons/unrecorded.ts"
import { courseRoot } from "../lib/roots.ts"

const { corrections, work } = findUnrecorded(courseRoot)
const isStudents = [...corrections, ...work].some(isWrittenByStudents)
process.stdout.write(`isCourse=${String(!isStudents)}\n`)
