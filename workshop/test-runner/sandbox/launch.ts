/** Starts a program under the operating system's part of the sandbox: limits, and bubblewrap where that works. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process"
import { Writable } from "node:stream"
import { bubblewrapCommand, seccompDescriptor, type Bubblewrap, type Mounts } from "./bubblewrap.ts"
import { inheritableDescriptors } from "./inheritable-descriptors.ts"
import { seccompFilter } from "./seccomp.ts"

interface LaunchOptions {
  readonly bubblewrap: Bubblewrap | undefined
  /** What the program sees in bubblewrap. */
  readonly mounts: Mounts
  /** The working folder without bubblewrap. */
  readonly cwd: string
  /** None of our environment variables are inherited. */
  readonly env: NodeJS.ProcessEnv
  readonly memoryMiB: number
  /** The CPU time after which the system kills the program. By default, it never does. */
  readonly cpuSeconds?: number
}

export function launch(command: readonly string[], options: LaunchOptions): ChildProcessWithoutNullStreams {
  const { bubblewrap, mounts, cwd, env } = options
  const isolation = bubblewrap ? bubblewrapCommand(bubblewrap, mounts) : []

  // `detached` makes a new session, which has its own process group and no terminal.
  const spawnOptions = { detached: true, env, cwd, stdio: descriptorsFor(options) }
  const child = spawn("/bin/sh", ["-c", launchScript(options), "sh", ...isolation, ...command], spawnOptions)

  // If bubblewrap fails before it has read the filter, its exit says so.
  const filterPipe = bubblewrap && child.stdio[seccompDescriptor]
  if (filterPipe instanceof Writable) filterPipe.on("error", () => undefined).end(seccompFilter())

  return child
}

/** `spawn` cannot close a descriptor that the process would inherit, so an unused pipe takes the place of each. */
function descriptorsFor({ bubblewrap }: LaunchOptions): ("pipe" | undefined)[] {
  const standardStreams = [0, 1, 2]
  const piped = [...standardStreams, ...(bubblewrap ? [seccompDescriptor] : []), ...inheritableDescriptors()]
  return Array.from({ length: Math.max(...piped) + 1 }, (_, i) => (piped.includes(i) ? "pipe" : undefined))
}

/** A shell script that sets the limits, and then becomes the command in its arguments. */
function launchScript({ memoryMiB, cpuSeconds }: LaunchOptions): string {
  return [
    "ulimit -c 0", // no core dumps
    "ulimit -f 200000", // the size of a file, in blocks
    ...(cpuSeconds === undefined ? [] : [`ulimit -t ${cpuSeconds}`]),
    `ulimit -d ${memoryMiB * 1024}`, // in KiB
    "trap '' INT ALRM", // bubblewrap must survive the signals that are meant for Node, which stops ignoring them
    'exec "$@"',
  ].join("; ")
}
