import { existsSync } from "node:fs"

const { CHROMIUM = "" } = process.env

/**
 * The path to a browser for the lab's tests and benchmarks; `""` if none is installed. The headless shell is twice as
 * fast.
 */
export const browserPath =
  [CHROMIUM, "/usr/bin/chromium-headless-shell", "/usr/bin/chromium"].find((path) => existsSync(path)) ?? ""
