/** `npm run skeletons [FILE …]`, which records what students start from: see `course/skeletons.ts`. */
import { recordSkeletons } from "../teach/skeletons/write-record.ts"
import { courseRoot } from "../lib/roots.ts"
import { UsageError } from "../lib/usage-error.ts"

try {
  process.stdout.write(recordSkeletons(courseRoot, process.argv.slice(2)))
} catch (error) {
  if (!(error instanceof UsageError)) throw error
  process.stderr.write(`${error.message}\n`)
  process.exitCode = error.exitCode
}
