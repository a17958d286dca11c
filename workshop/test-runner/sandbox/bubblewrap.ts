/**
 * The operating system's layer of the sandbox. bubblewrap (https://github.com/containers/bubblewrap) starts a program
 * in Linux namespaces of its own, where it has no other processes, no network but loopback, and only the files that we
 * mount.
 */
import { resolve } from "node:path"
import * as z from "zod"
import { memoize } from "../../lib/memoize.ts"

export interface Bubblewrap {
  /** The absolute path of `bwrap`. */
  readonly path: string
  /** Whether it can limit a folder's size and forbid further namespaces, which takes version 0.8 without setuid. */
  readonly hasLimits: boolean
}

/** The files that a process sees, apart from Node. */
export interface Mounts {
  /** The working folder, which is the only writable one. It is in memory, and disappears with the process. */
  readonly folder: string
  readonly folderMiB: number
  /** Paths that appear where they are outside. */
  readonly readable: readonly string[]
  /** Paths that appear somewhere else, inside a readable folder. */
  readonly links: readonly Link[]
}

export interface Link {
  readonly target: string
  readonly path: string
}

/**
 * What Node needs from the system. A distribution's Node keeps some of its modules in `/usr/share`. The rest of `/usr`
 * is left out, because people keep their own files in `/usr/src` and `/usr/local`.
 */
const systemFolders = ["/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/share"]
const systemFiles = ["/bin/sh", "/etc/ld.so.cache", "/etc/hosts", "/etc/localtime"]

const diagnosticReport = z.object({ sharedObjects: z.array(z.string()) })

/** Node and its own libraries. They are listed one by one, since the folder that they are in may be somebody's home. */
const filesOfNode = memoize((): readonly string[] => {
  const { sharedObjects } = diagnosticReport.parse(process.report.getReport())
  const libraries = sharedObjects.filter((path) => path.startsWith("/")).map((path) => resolve(path))

  const isInSystem = (path: string): boolean => systemFolders.some((folder) => path.startsWith(`${folder}/`))
  return [process.execPath, ...libraries].filter((path) => !isInSystem(path))
})

/** The file descriptor from which bubblewrap reads the filter of `seccomp.ts`. */
export const seccompDescriptor = 3

/**
 * The sandbox's first process, which waits for the command. bubblewrap has one of its own, but /proc/1/exe would then
 * lead to the `bwrap` outside, which a submission could change if it belongs to the instructor.
 */
const initProcess = ["--as-pid-1", "--", "/bin/sh", "-c", '"$@"; exit', "sh"]

/**
 * Returns the words to put in front of a command, so that it runs in bubblewrap. The caller must start it in a new
 * session, which keeps it from the terminal. bubblewrap's own `--new-session` would do that too, but would take the
 * program out of the process group through which we signal it.
 */
export function bubblewrapCommand({ path, hasLimits }: Bubblewrap, mounts: Mounts): readonly string[] {
  const { folder, folderMiB, readable, links } = mounts

  const restrictions = ["--unshare-all", "--die-with-parent", "--cap-drop", "ALL", "--seccomp", `${seccompDescriptor}`]
  if (hasLimits) restrictions.push("--unshare-user", "--disable-userns")

  const system = [...systemFolders, ...systemFiles].flatMap((each) => ["--ro-bind-try", each, each])
  const inPlace = [...filesOfNode(undefined), ...readable].flatMap((each) => ["--ro-bind", each, each])
  const linked = links.flatMap((link) => ["--ro-bind", link.target, link.path])

  const size = hasLimits ? ["--size", String(folderMiB * 2 ** 20)] : []
  const workingFolder = [...size, "--tmpfs", folder, "--chdir", folder]

  // If root grades, the process owns the kernel's settings in /proc, and would own the devices in a /dev.
  const readOnlyProc = ["--proc", "/proc", "--remount-ro", "/proc"]

  const files = [...system, ...inPlace, ...linked, ...workingFolder, ...readOnlyProc]
  return [path, ...restrictions, ...files, "--remount-ro", "/", ...initProcess]
}
