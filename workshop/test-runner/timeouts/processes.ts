/** Asks the operating system what a process and its descendants are doing. */
import { execFile } from "node:child_process"
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { promisify } from "node:util"
import { publishedCpuTime, publishingInterval } from "./windows.ts"

export interface ProcessInfo {
  readonly name: string
  /** The CPU time used so far, in milliseconds. */
  readonly cpu: number
  /** The precision of `cpu`, in milliseconds. */
  readonly precision: number
  /** The memory in use, in MiB. */
  readonly memory: number
  /** Whether it is waiting for an event. A process that is waiting for a core or for the disk is not asleep. */
  readonly isAsleep: boolean
}

const isLinux = process.platform === "linux"

/** How often `processesFrom` may be called, in milliseconds. Starting `ps` costs much more than reading `/proc`. */
export const samplingInterval = isLinux ? 50 : 200

/** Lists a process and its descendants. Returns `undefined` if the system cannot tell. */
export async function processesFrom(pid: number): Promise<readonly ProcessInfo[] | undefined> {
  if (isLinux && existsSync(`/proc/${process.pid}/task/${process.pid}/children`)) return fromProc(pid)
  if (process.platform === "win32") return fromWindows(pid)

  const columns = ["pid", "ppid", "state", "time", "rss", "comm"].flatMap((name) => ["-o", `${name}=`])
  const options = { env: { ...process.env, LC_ALL: "C" }, maxBuffer: 2 ** 26 }
  const listed = await promisify(execFile)("ps", ["-A", ...columns], options).catch(() => undefined)
  return listed && parsePs(listed.stdout, pid)
}

/**
 * Describes a process on Windows. Only its CPU time is known there, so waiting for a core counts as sleeping. That is
 * tolerable, because the watchdog allows ten times as long for sleeping as for computing.
 */
function fromWindows(pid: number): readonly ProcessInfo[] | undefined {
  const cpu = publishedCpuTime(pid)
  return cpu === undefined
    ? undefined
    : [{ name: "node", cpu, precision: publishingInterval, memory: 0, isAsleep: true }]
}

/** Whether a state letter of `ps` or `/proc` means sleeping (S), idle (I), or already exited (Z, X). */
const isAsleep = (state: string): boolean => /^[SIZX]/.test(state)

/** Linux reports CPU times in clock ticks, of which there are 100 per second. */
const millisecondsPerTick = 10

/** Parses a `stat` file: see proc_pid_stat(5). The CPU time includes that of children that have exited. */
function parseStat(stat: string): { readonly name: string; readonly state: string; readonly cpu: number } {
  const nameEnd = stat.lastIndexOf(")")
  const name = stat.slice(stat.indexOf("(") + 1, nameEnd)
  const fields = stat.slice(nameEnd + ") ".length).split(" ")

  const times = fields.slice(11, 15) // utime, stime, cutime and cstime
  const ticks = times.reduce((sum, time) => sum + Number(time), 0)
  return { name, state: fields[0] ?? "", cpu: millisecondsPerTick * ticks }
}

function fromProc(pid: number): readonly ProcessInfo[] {
  const read = (path: string): string => readFileSync(`/proc/${pid}/${path}`, "latin1")

  try {
    const { name, cpu } = parseStat(read("stat"))
    const threads = readdirSync(`/proc/${pid}/task`)
    const kibibytes = Number(/^VmRSS:\s*(\d+)/m.exec(read("status"))?.[1] ?? 0)
    const info: ProcessInfo = {
      name,
      cpu,
      precision: millisecondsPerTick,
      memory: kibibytes / 1024,
      isAsleep: threads.every((thread) => isAsleep(parseStat(read(`task/${thread}/stat`)).state)),
    }

    const children = threads.flatMap((thread) => read(`task/${thread}/children`).match(/\d+/g) ?? [])
    return [info, ...children.flatMap((child) => fromProc(Number(child)))]
  } catch {
    return [] // the process or one of its threads has just exited
  }
}

/** Parses the output of `ps`. macOS prints times as `1:02.34`, and Linux as `00:01:02`. */
export function parsePs(text: string, pid: number): readonly ProcessInfo[] {
  const rows = text.split("\n").map((line) => line.trim().split(/\s+/))

  const withDescendants = (row: readonly string[]): readonly ProcessInfo[] => {
    const [id, , state = "", time = "", kibibytes, ...name] = row
    const seconds = time.split(":").reduce((sum, part) => 60 * sum + parseFloat(part), 0)
    const info: ProcessInfo = {
      name: name.join(" "),
      cpu: Math.round(1000 * seconds),
      precision: time.includes(".") ? 10 : 1000,
      memory: Number(kibibytes) / 1024,
      isAsleep: isAsleep(state),
    }
    const children = rows.filter(([, parent]) => parent === id)
    return [info, ...children.flatMap(withDescendants)]
  }

  return rows.filter(([id]) => id === String(pid)).flatMap(withDescendants)
}
