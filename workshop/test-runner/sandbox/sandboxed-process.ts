/** Starts Node in a sandbox, signals it, and cleans up after it. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process"
import { constants } from "node:os"
import { Writable } from "node:stream"
import { hasCode } from "../../lib/files.ts"
import { messageOf } from "../../lib/text/style.ts"
import { bubblewrapCommand, seccompDescriptor } from "./bubblewrap.ts"
import { inheritableDescriptors } from "./inheritable-descriptors.ts"
import { SandboxFiles } from "./sandbox-files.ts"
import { withoutEval, type Sandbox } from "./sandbox.ts"
import { seccompFilter } from "./seccomp.ts"

interface NodeArguments {
  /** Node's own options. */
  readonly flags?: readonly string[]
  /** The program's arguments. */
  readonly args?: readonly string[]
}

/** A process in a sandbox of its own. Whoever starts one must call `end`, even if it has exited. */
export class SandboxedProcess {
  readonly child: ChildProcessWithoutNullStreams
  readonly #files: SandboxFiles
  #hasEnded = false

  /** @param program  the path of a bundled ES module. It must call `lockDown` before it loads untrusted code */
  constructor(sandbox: Sandbox, program: string, { flags = [], args = [] }: NodeArguments = {}) {
    keepDebuggerClosed()

    const files = new SandboxFiles(sandbox, program)
    const { folder, readable, links } = files
    this.#files = files

    const { bubblewrap, memory } = sandbox
    const isolation = bubblewrap ? bubblewrapCommand(bubblewrap, { folder, folderMiB: memory, readable, links }) : []
    const node = [process.execPath, ...restrictingFlags(sandbox, files), ...flags, files.program, ...args]

    // `detached` makes a new session, which has its own process group and no terminal.
    const options = { detached: true, env: files.environment, cwd: folder, stdio: descriptorsFor(sandbox) }
    this.child = spawn("/bin/sh", ["-c", launchScript(sandbox), "sh", ...isolation, ...node], options)

    // If bubblewrap fails before it has read the filter, its exit says so.
    const filterPipe = bubblewrap && this.child.stdio[seccompDescriptor]
    if (filterPipe instanceof Writable) filterPipe.on("error", () => undefined).end(seccompFilter())
  }

  /** Takes away the files that a suite needs only to load. Call this before it gets any untrusted code. */
  removeSources(): void {
    this.#files.removeSources()
  }

  /** Signals the whole process group, because bubblewrap passes no signal on. */
  signal(signal: "SIGINT" | "SIGALRM" | "SIGKILL"): void {
    const { pid } = this.child
    if (pid === undefined || this.#hasEnded) return

    try {
      process.kill(-pid, signal)
    } catch (error) {
      if (!hasCode(error, ["ESRCH", "EPERM"])) throw error // it has exited. macOS says EPERM until it is reaped
    }
  }

  /** Whether this signal has ended the process. bubblewrap reports that in its exit code, as a shell does. */
  wasEndedBy(signal: NodeJS.Signals): boolean {
    return this.child.signalCode === signal || this.child.exitCode === 128 + constants.signals[signal]
  }

  /** Kills the process and removes its files. In bubblewrap, all that it has started dies with it. */
  end(): void {
    if (this.#hasEnded) return
    this.signal("SIGKILL")
    this.#hasEnded = true

    try {
      this.#files.removeAll()
    } catch (error) {
      // Without bubblewrap, a submission can make its folder hard to remove. That must not stop the grading.
      console.error(`could not remove ${this.#files.folder}: ${JSON.stringify(messageOf(error))}`)
    }
  }
}

/** `spawn` cannot close a descriptor that the process would inherit, so an unused pipe takes the place of each. */
function descriptorsFor({ bubblewrap }: Sandbox): ("pipe" | undefined)[] {
  const standardStreams = [0, 1, 2]
  const piped = [...standardStreams, ...(bubblewrap ? [seccompDescriptor] : []), ...inheritableDescriptors()]
  return Array.from({ length: Math.max(...piped) + 1 }, (_, i) => (piped.includes(i) ? "pipe" : undefined))
}

/** On SIGUSR1, Node opens a debugger through which any local process can run code, unless the signal has a listener. */
function keepDebuggerClosed(): void {
  if (process.listenerCount("SIGUSR1") === 0) process.on("SIGUSR1", () => undefined)
}

/**
 * Newer versions of Node reserve this many MiB for compiled code when they start. The limit counts them, although they
 * are not used.
 */
const reservedForCode = parseInt(process.versions.node) >= 24 ? 512 : 0

/** A shell script that sets the limits, and then becomes the command in its arguments. */
function launchScript({ memory, seconds }: Sandbox): string {
  return [
    "ulimit -c 0", // no core dumps
    "ulimit -f 200000", // the size of a file, in blocks
    `ulimit -t ${seconds}`, // CPU time
    `ulimit -d ${(memory + reservedForCode) * 1024}`, // memory, in KiB
    "trap '' INT ALRM", // bubblewrap must survive the signals that are meant for Node, which stops ignoring them
    'exec "$@"',
  ].join("; ")
}

/**
 * Turns on Node's permission model (https://nodejs.org/api/permissions.html): no processes, threads or add-ons, and
 * only the sandbox's files.
 */
function restrictingFlags({ memory }: Sandbox, { folder, readable }: SandboxFiles): readonly string[] {
  const supported = process.allowedNodeEnvironmentFlags

  return [
    supported.has("--permission") ? "--permission" : "--experimental-permission",
    ...[folder, ...readable].map((path) => `--allow-fs-read=${path}`),
    `--allow-fs-write=${folder}`,
    ...(supported.has("--allow-net") ? ["--allow-net"] : []), // older versions of Node do not restrict the network
    withoutEval,
    `--max-old-space-size=${Math.floor(memory / 2)}`,
    "--no-warnings",
  ]
}
