/** A trusted submission runs in no sandbox, but an infinite loop in it must not use up the machine's memory. */
import { spawnSync } from "node:child_process"
import { ordinaryBundler } from "../../../test-runner/compile/node/bundler-process.ts"

const limitMiB = 4096

/**
 * Has Linux limit the memory of each process that we start from now on, by setting a limit on this one for them to
 * inherit. It is a soft limit, so a sandbox can set a higher one.
 * @returns a function that lifts the limit. This is needed because every thread of this process uses up a large part of
 *   it
 */
export async function limitTrustedMemory(): Promise<() => void> {
  const setLimit = (bytes: number | "unlimited"): void => {
    spawnSync("prlimit", [`--pid=${process.pid}`, `--data=${bytes}:`])
  }

  await ordinaryBundler.stop() // it may already be running
  setLimit(limitMiB * 2 ** 20)
  return () => setLimit("unlimited")
}
