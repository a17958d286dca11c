/** Lets tests run with bubblewrap, if this machine has it, and without. */
import { chmodSync } from "node:fs"
import { delimiter, join } from "node:path"
import { vi } from "vitest"
import { findBubblewrap } from "../../test-runner/sandbox/find-bubblewrap.ts"
import { makeFolder } from "./folder.ts"

const search = await findBubblewrap()
if (search.kind !== "works") console.warn(`skipped (${search.kind}): bubblewrap`)

export const { bubblewrap } = search

/** The kinds of sandbox that this machine can make, for `describe.each`. */
export const sandboxKinds = [
  { kind: "without bubblewrap", bubblewrap: undefined },
  ...(bubblewrap ? [{ kind: "with bubblewrap", bubblewrap }] : []),
]

/**
 * Puts a shell script named `bwrap` first on the PATH. By default, it fails as bubblewrap does in a container.
 * @returns a function that undoes this
 */
export function replaceBubblewrap(script = "echo 'bwrap: no permission' >&2; exit 1"): () => void {
  const folder = makeFolder({ bwrap: `#!/bin/sh\n${script}\n` })
  chmodSync(join(folder, "bwrap"), 0o755)

  vi.stubEnv("PATH", `${folder}${delimiter}${process.env.PATH ?? ""}`)
  return () => void vi.unstubAllEnvs()
}
