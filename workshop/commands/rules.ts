import { withCleanUp } from "../lib/clean-up.ts"
import { readSpec } from "../lib/spec.ts"
import { parseStage } from "../lib/stages.ts"
import { bold, dim, wrap } from "../lib/text/style.ts"
import { loadMutants } from "../run/load-mutants.ts"
import { temporaryFolder } from "../run/code-source.ts"
import { SuiteRunner } from "../run/runner.ts"

export async function rules(stageText: string): Promise<void> {
  const stage = parseStage(stageText)
  const spec = readSpec(stage)
  const checks = await withCleanUp((after) => {
    const runner = new SuiteRunner({ folder: temporaryFolder(after, "rules") })
    after(() => runner.close())
    return runner.list(stage)
  })
  const { bugs } = loadMutants(stage)
  const lines = spec.rules.flatMap(({ number, text }) => {
    const tested = checks.filter((check) => check.rules.includes(number)).map(({ id }) => id)
    const planted = bugs.filter(({ breaks }) => breaks.includes(number)).map(({ id }) => id)
    const row = (name: string, ids: readonly string[]) => dim(`    ${name.padEnd(8)}${wrap(ids.join(" "), 12)}`)
    return [`${bold(`${number}.`)} ${wrap(text, 4)}`, row("checks", tested), row("bugs", planted), ""]
  })
  process.stdout.write(`${bold(`Project ${stage.n} · ${stage.title}`)} ${dim(spec.path)}\n\n${lines.join("\n")}`)
}
