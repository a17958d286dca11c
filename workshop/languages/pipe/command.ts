// Provided. Reads how a language's programs are started.

import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"

/** The contents of `start.json`. */
interface Start {
  /** The names that the interpreter or compiler has on different systems. */
  readonly names: readonly string[]
  readonly args: readonly string[]
  /** The file or folder to run. Its path is the last argument. */
  readonly main: string
}

/** The command that runs the program in `folder`. */
export function commandIn(folder: string): readonly string[] {
  const { names, args, main } = JSON.parse(readFileSync(join(folder, "start.json"), "utf8")) as Start

  // On Windows, `python3` may exist only to advertise the app store.
  const works = (name: string): boolean => names.length === 1 || spawnSync(name, ["--version"]).status === 0
  const executable = names.find(works) ?? names[0] ?? ""
  return [executable, ...args, join(folder, main)]
}
