/** Tells GitHub's workflows whether a student works in this repository: see `.github/workflows/whose.yml`. */
import { isWrittenByStudents } from "../course/skeletons.ts"
import { findUnrecorded } from "../teach/skeletons/unrecorded.ts"
import { root } from "../lib/root.ts"

const { corrections, work } = findUnrecorded(root)
const isStudents = [...corrections, ...work].some(isWrittenByStudents)
process.stdout.write(`isCourse=${String(!isStudents)}\n`)
