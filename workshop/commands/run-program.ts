import { existsSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { bundleText, throwLoadError } from "../run/bundle.ts"
import { describeFilledIn } from "../run/fill-in.ts"
import { missingIn } from "../run/unwritten.ts"
import { makeTree } from "../lib/trees.ts"
import { findSubject, codeSourceForTool, type EarlierProjects } from "../run/code-source.ts"
import { isStarted, NothingWritten } from "../run/progress.ts"
import { folder, parseStage, root, UsageError, type Stage } from "../lib/stages.ts"
import { dim } from "../lib/text/style.ts"

export interface RunOptions {
  readonly subject: string
  readonly on?: EarlierProjects
  readonly eval?: string
}

/** `workshop run`: runs a project's program or a TypeScript snippet. The code is bundled so that unwritten functions can be filled in. */
export async function run(first: string | undefined, more: readonly string[], options: RunOptions): Promise<void> {
  const { subject, on, eval: text } = options
  const args = first === undefined ? more : [first, ...more]
  const [n, ...rest] = text === undefined ? args : ["11", ...args]
  if (n === undefined) throw new UsageError("expected a project, as in npx workshop run 1, or code: run -e '…'")
  const stage = parseStage(n)
  const program = text === undefined ? programOf(stage) : undefined
  if (program !== undefined && subject === "projects" && !isStarted(stage)) throw new NothingWritten([stage])
  const source = codeSourceForTool(findSubject(subject, stage), stage, on)
  const contents = program === undefined ? (text ?? "") : `import "./${program}"`
  const { outputFiles } = await bundleText(source, contents, { sourcemap: "inline" }).catch(throwLoadError)
  const code = outputFiles[0]?.text ?? ""
  const filledIn = describeFilledIn(missingIn(code))
  if (filledIn !== "") process.stderr.write(`${dim(filledIn.replace("; n", "N"))}\n`)
  await start(code, program ?? "your code", rest)
}

function programOf(stage: Stage): string {
  const given = ["server.ts", "main.ts", "console.ts"].map((name) => `${folder("projects", stage)}/given/${name}`)
  const program = given.find((path) => existsSync(join(root, path)))
  if (program === undefined) throw new UsageError(`project ${stage.n} has no program`)
  return program
}

async function start(code: string, program: string, args: readonly string[]): Promise<void> {
  const file = join(makeTree("run"), "program.mjs")
  writeFileSync(file, code)
  process.setSourceMapsEnabled(true)
  process.argv = [process.execPath, program, ...args]
  await import(pathToFileURL(file).href)
}
