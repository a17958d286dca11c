/** Finds an installed Chromium. */
import { existsSync } from "node:fs"

const { CHROMIUM = "" } = process.env

/** The paths to try, in order of preference. The headless shell is twice as fast as the full browser. */
const knownPaths = [CHROMIUM, "/usr/bin/chromium-headless-shell", "/usr/bin/chromium"]

/** The path to a browser for the lab's tests and benchmarks; `""` if none is installed. */
export const browserPath = knownPaths.find((path) => existsSync(path)) ?? ""
