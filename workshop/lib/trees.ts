import { randomBytes } from "node:crypto"
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { writeFiles } from "./files.ts"
import { root, scratch } from "./root.ts"

/**
 * Trees are temporary folders inside the repository. Code in a tree can import our packages and has its own `#NN-name`
 * imports.
 */
const trees = join(scratch, "trees")

const createdTrees: string[] = []
process.once("exit", () => {
  createdTrees.forEach(removeTree)
})

/** Creates an empty tree. It is removed when this process exits. */
export function makeTree(name: string): string {
  if (createdTrees.length === 0) removeOldTrees()

  const tree = join(trees, `${name}-${randomBytes(4).toString("hex")}-${process.pid}`)
  const { type, imports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as Record<string, unknown>
  writeFiles(tree, [["package.json", JSON.stringify({ private: true, type, imports })]])

  createdTrees.push(tree)
  return tree
}

export function removeTree(tree: string): void {
  rmSync(tree, { recursive: true, force: true, maxRetries: 5 }) // on Windows, a killed process may still hold a file
}

/** Removes trees left behind by killed processes. */
function removeOldTrees(): void {
  if (!existsSync(trees)) return

  for (const name of readdirSync(trees)) {
    const ownerPid = Number(name.split("-").at(-1))
    if (!isRunning(ownerPid)) removeTree(join(trees, name))
  }
}

export function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}
