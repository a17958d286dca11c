// `npm start` and `npm test` run this file first. It installs the packages if there are none, and otherwise does
// nothing. Like `setup.js`, it must load in Node 12, so it imports no function by name that Node 12 lacks.
import { spawnSync } from "node:child_process"
import fs from "node:fs"
import { join } from "node:path"
import { isInstallationFinished, lockfileFits, packageManager, refuse, requireNode, root } from "./setup.js"

const packagesFolder = join(root, "node_modules")

/** The npm that is running this script. Starting it with Node needs no shell, which `npm.cmd` on Windows would. */
const npmProgram = packageManager() === "npm" ? process.env.npm_execpath : undefined

requireNode()
if (npmProgram !== undefined) installIfMissing(npmProgram)

/**
 * In every case that this leaves alone, `requireSetup` runs next and says what to do.
 * @param {string} npm
 */
function installIfMissing(npm) {
  if (fs.existsSync(packagesFolder) || !lockfileFits()) return

  const isClaimed = claimFolder()
  if (isClaimed) install(npm)
}

/**
 * Creates the packages' folder. That fails if there is anything of that name, even a broken link, and it succeeds for
 * only one of several commands that start together.
 */
function claimFolder() {
  try {
    fs.mkdirSync(packagesFolder)
    return true
  } catch {
    return false
  }
}

/** @param {string} npm */
function install(npm) {
  process.stderr.write("The packages are not installed yet. Installing them now, with npm ci.\n")

  // Ctrl-C stops npm, and this process stays to clean up.
  process.on("SIGINT", () => undefined)

  // The first two options override NODE_ENV=production and `npm start --silent`. The pauses between retries are short,
  // because npm would otherwise take over a minute to give up without a network.
  const options = ["--include=dev", "--loglevel=error", "--no-audit", "--no-fund"]
  const pauses = ["--fetch-retry-mintimeout=2000", "--fetch-retry-maxtimeout=10000"]
  const { status, signal } = spawnSync(process.execPath, [npm, "ci", ...options, ...pauses], {
    cwd: root,
    stdio: ["ignore", process.stderr, process.stderr], // standard output may be meant for a program, as with --json
  })
  if (status === 0 && isInstallationFinished()) return

  const reason = signal === null ? describeFailure(npm) : "The installation was interrupted."
  fs.rmSync(packagesFolder, { recursive: true, force: true, maxRetries: 3 })

  const script = process.env.npm_lifecycle_event || "start"
  refuse(`the packages could not be installed.\n${reason}\nTo try again later, run: npm ${script}`)
}

/**
 * Without a network, npm 10 reports only "Exit handler never called!", so this makes one small request of its own.
 * @param {string} npm
 */
function describeFailure(npm) {
  const emptyCache = `--cache=${join(packagesFolder, ".cache")}`
  const args = [npm, "view", "commander", "version", "--json", "--fetch-retries=0", "--fetch-timeout=10000", emptyCache]
  const { stdout } = spawnSync(process.execPath, [...args, "--loglevel=error"], { cwd: root, encoding: "utf8" })

  try {
    const { summary } = JSON.parse(stdout).error
    return `A test request to npm's registry has failed too, so check your network and proxy:\n  ${summary}`
  } catch {
    return "For the reason, see npm's message above." // the request has reported no error
  }
}
