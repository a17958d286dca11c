/**
 * Windows has no quick way to ask for another process's CPU time. So a suite's process writes its own to a file, from a
 * second thread that goes on while the first one is blocked.
 */
import { constants, openSync, readFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Worker } from "node:worker_threads"

const fileOf = (pid: number): string => join(tmpdir(), `raft-workshop-cpu-${pid}`)

/** libuv's UV_FS_O_TEMPORARY: Windows deletes the file when the process ends, even if it is killed. */
const temporary = 0x40

/** How often the file is written, in milliseconds. */
export const publishingInterval = 100

const publisher = `
  const { writeSync } = require("node:fs")
  const { workerData: handle } = require("node:worker_threads")
  setInterval(() => {
    const { user, system } = process.cpuUsage()
    writeSync(handle, String(Math.round((user + system) / 1000)).padStart(12), 0)
  }, ${publishingInterval})`

export function publishCpuTime(): void {
  const handle = openSync(fileOf(process.pid), constants.O_CREAT | constants.O_WRONLY | temporary)
  new Worker(publisher, { eval: true, workerData: handle }).unref()
}

/** In milliseconds. Returns `undefined` for a process that has not called `publishCpuTime`. */
export function publishedCpuTime(pid: number): number | undefined {
  try {
    return Number(readFileSync(fileOf(pid), "latin1"))
  } catch {
    return undefined
  }
}
