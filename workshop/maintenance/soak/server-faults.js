/**
 * Loaded into each server in a soak test so that signals can inject faults. SIGALRM: its clock jumps. SIGXFSZ: the disk
 * fills up in the middle of the next write. SIGIO: every fsync fails.
 */
import fs from "node:fs"
import { syncBuiltinESMExports } from "node:module"

const { now } = Date
const { writeSync, fdatasyncSync } = fs

let clockOffsetMs = 0
let freeBytes = Infinity
let isBroken = false

const clockJumpMs = 600_000

process.on("SIGALRM", () => (clockOffsetMs = clockOffsetMs > 0 ? -clockJumpMs : clockJumpMs))
process.on("SIGXFSZ", () => (freeBytes = 20))
process.on("SIGIO", () => (isBroken = true))

Date.now = () => now() + clockOffsetMs

fs.writeSync = (file, bytes, at = 0) => {
  const length = Math.min(freeBytes, bytes.length - at)
  if (length === 0) throw new Error("ENOSPC: no space left on device (injected by the soak)")

  freeBytes -= length
  return writeSync(file, bytes, at, length)
}

fs.fdatasyncSync = (file) => {
  if (isBroken) throw new Error("EIO: i/o error (injected by the soak)")
  fdatasyncSync(file)
}

syncBuiltinESMExports()
