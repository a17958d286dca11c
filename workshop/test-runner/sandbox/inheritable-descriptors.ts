/**
 * Finds the open files that a child process would inherit from whoever has started us, such as the lock of a script
 * that runs `grade 200>lock`. Node takes care of the low numbers only, and bubblewrap passes every descriptor on.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { hasCode } from "../../lib/files.ts"

const folder = "/proc/self/fdinfo"

/** O_CLOEXEC, which is set on every file that Node itself opens. */
const closeOnExec = 0o2000000

/** The list is empty on other systems than Linux. */
export function inheritableDescriptors(): readonly number[] {
  return existsSync(folder) ? readdirSync(folder).map(Number).filter(isInheritable) : []
}

function isInheritable(descriptor: number): boolean {
  try {
    const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(readFileSync(`${folder}/${descriptor}`, "latin1")) ?? []
    return (parseInt(flags, 8) & closeOnExec) === 0
  } catch (error) {
    if (!hasCode(error, ["ENOENT"])) throw error
    return false // it has been closed since, like the one through which the folder was listed
  }
}
