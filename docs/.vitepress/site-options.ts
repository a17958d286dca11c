import { spawnSync } from "node:child_process"
import { readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { plainFiles } from "../../workshop/classroom/kit/contents.ts"
import { requireRecorded } from "../../workshop/classroom/kit/up-to-date.ts"
import { writeFiles } from "../../workshop/lib/files.ts"
import { root, scratch } from "../../workshop/lib/root.ts"
import { linkedSources } from "./pages.ts"
import { sourceName } from "./render.ts"
import { contentOf } from "./source-pages.ts"

/** Returns the value of a command-line option, given as `--name value` or `--name=value`. */
const option = (name: string) => new RegExp(`--${name}[= ](\\S+)`).exec(process.argv.join(" "))?.[1]

const audience = option("for")
if (audience !== undefined && audience !== "students") {
  throw new Error(`--for ${audience}: unknown audience; expected students`)
}

/** Whether to omit answers, solutions and instructor pages. Set by `npm run docs -- --for students`. */
export const forStudents = audience === "students"

/** The site's source folder. The student site uses the kit's documents, as listed in `contents.ts`. */
export const base = forStudents ? writeStudentDocuments() : root

function writeStudentDocuments(): string {
  const leftOut = requireRecorded(true)
  if (leftOut !== undefined) console.warn(leftOut)

  const folder = join(scratch, "documents-for-students")
  rmSync(folder, { recursive: true, force: true })

  const isDocument = /^(docs|projects)\/|^(README|AGENTS)\.md$/
  const files = [...plainFiles({ suites: true, references: true })].filter(([path]) => isDocument.test(path))
  writeFiles(folder, files)

  const [head = ""] = readFileSync(join(root, "docs/source/[file].md"), "utf8").split("<!--")
  for (const file of linkedSources(folder)) {
    writeFiles(folder, [[`docs/source/${sourceName(file)}.md`, head + contentOf(file, folder)]])
  }

  return folder
}

/** The repository's web URL, taken from GitHub Actions or git's `origin` remote; `undefined` if there is none. */
export const repository = webAddress(
  process.env.GITHUB_REPOSITORY === undefined
    ? spawnSync("git", ["remote", "get-url", "origin"], { cwd: root, encoding: "utf8" }).stdout
    : `${process.env.GITHUB_SERVER_URL ?? ""}/${process.env.GITHUB_REPOSITORY}`,
)

/** The site's URL, ending in `/`: the one given with `--address`, or else where `site.yml` publishes it. */
export const address = option("address")?.replace(/\/?$/, "/") ?? (forStudents ? undefined : pagesAddress(repository))
if (address !== undefined && !URL.canParse(address)) {
  throw new Error(`--address ${address}: expected a URL such as https://example.org/raft/`)
}

function pagesAddress(repository: string | undefined): string | undefined {
  const [, owner, name] = /^https:\/\/github\.com\/([^/]+)\/(.+?)(?:\.git)?$/.exec(repository ?? "") ?? []
  return owner === undefined || name === undefined ? undefined : `https://${owner}.github.io/${name}/`
}

/** Converts a remote such as `git@example.org:ann/raft.git` to an HTTPS URL, removing any user name or token. */
function webAddress(remote: string | null): string | undefined {
  const scheme = /(?:https?:\/\/|ssh:\/\/|(?=[^/]+@))/ // `user@host:path` has none
  const user = /(?:[^/@]*@)?/
  const hostAndPath = /([\w.-]+)(?::\d+)?[:/](\S+)/
  const pattern = new RegExp(`^${scheme.source}${user.source}${hostAndPath.source}$`)

  const [, host, path] = pattern.exec(remote?.trim() ?? "") ?? []
  return host === undefined || path === undefined ? undefined : `https://${host}/${path}`
}
