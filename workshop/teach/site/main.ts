/** `npm run docs`: writes the website to `.workshop/`. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { Command, InvalidArgumentError, Option } from "commander"
import { repositoryUrl } from "../../book/repository.ts"
import { writeFiles } from "../../lib/files.ts"
import { stateFolder } from "../../lib/roots.ts"
import { print } from "../../lib/text/output.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { requireRecorded } from "../kit/up-to-date.ts"
import { siteFiles } from "./site.ts"

function parseAddress(text: string): string {
  if (!URL.canParse(text)) throw new InvalidArgumentError("Expected a URL such as https://example.org/raft/")
  return text.replace(/\/?$/, "/")
}

/** The URL on GitHub Pages at which the workflow `site.yml` publishes the site. */
function pagesAddress(): string | undefined {
  const [, owner, name] = /^https:\/\/github\.com\/([^/]+)\/(.+?)(?:\.git)?$/.exec(repositoryUrl() ?? "") ?? []
  return owner === undefined || name === undefined ? undefined : `https://${owner}.github.io/${name}/`
}

interface Options {
  readonly for?: string
  readonly without?: string
  readonly address?: string
}

async function writeSite(options: Options): Promise<void> {
  const forStudents = options.for === "students"
  const leftOut = forStudents ? requireRecorded(true) : undefined
  if (leftOut !== undefined) print(leftOut)

  const address = options.address ?? (forStudents ? undefined : pagesAddress())
  const files = await siteFiles({ forStudents, hasSuites: options.without !== "tests", address })

  const folder = join(stateFolder, forStudents ? "site-for-students" : "site")
  rmSync(folder, { recursive: true, force: true })
  writeFiles(folder, files)
  print(`The site is in ${folder}`)
}

const command = new Command("npm run docs")
  .addOption(new Option("--for <audience>", "use only the documents of a kit").choices(["students"]))
  .addOption(
    new Option("--without <part>", "match a kit without suites").choices(["tests"]).implies({ for: "students" }),
  )
  .option("--address <url>", "where the site will be, for the previews of links", parseAddress)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .action(writeSite)

try {
  await command.parseAsync()
} catch (error) {
  if (!(error instanceof UsageError)) throw error
  command.error(error.message)
}
