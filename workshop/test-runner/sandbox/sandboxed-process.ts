/** Starts Node in a sandbox, signals it, and cleans up after it. */
import type { ChildProcessWithoutNullStreams } from "node:child_process"
import { constants } from "node:os"
import { hasCode } from "../../lib/files.ts"
import { messageOf } from "../../lib/text/style.ts"
import { launch } from "./launch.ts"
import { heapLimitFlag } from "./memory-limit.ts"
import { SandboxFiles } from "./sandbox-files.ts"
import { withoutEval, type Sandbox } from "./sandbox.ts"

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

    const { bubblewrap, memory, seconds } = sandbox
    const node = [process.execPath, ...restrictingFlags(sandbox, files), ...flags, files.program, ...args]

    this.child = launch(node, {
      bubblewrap,
      mounts: { folder, folderMiB: memory, readable, links },
      cwd: folder,
      env: files.environment,
      memoryMiB: memory + reservedForCode,
      cpuSeconds: seconds,
    })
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

/** On SIGUSR1, Node opens a debugger through which any local process can run code, unless the signal has a listener. */
function keepDebuggerClosed(): void {
  if (process.listenerCount("SIGUSR1") === 0) process.on("SIGUSR1", () => undefined)
}

/**
 * Newer versions of Node reserve this many MiB for compiled code when they start. The limit counts them, although they
 * are not used.
 */
const reservedForCode = parseInt(process.versions.node) >= 24 ? 512 : 0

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
    heapLimitFlag(memory),
    "--no-warnings",
  ]
}
