/** The command `workshop exam practice`, with which a student answers an exam paper in the browser. */
import { memoize } from "../../../lib/memoize.ts"
import { kit } from "../../../course/sealed/kit-info.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { bold } from "../../../lib/text/style.ts"
import { parseTopics } from "../../../exam/exam-paper.ts"
import { formatPractice, practicePaper } from "../../../exam/practice.tsx"
import { loadExamRafts } from "../../../exam/rafts.ts"
import { serve } from "../../../web/http-server.ts"
import { servePage, type PageCommandOptions } from "../../../web/serve-page.ts"

interface PracticeOptions extends PageCommandOptions {
  readonly seed: number
  readonly topics: string
  readonly questions: number
}

/**
 * `workshop exam practice`: serves exam papers with public seeds, and grades the answers at once. Runs until Ctrl-C.
 */
export async function practice(options: PracticeOptions): Promise<void> {
  if (kit?.suites === false) {
    throw new UsageError(
      "practice needs Rafts with planted bugs, and this kit has none: they are part of the suites, which your instructor keeps. Ask your instructor for a practice paper",
    )
  }

  const choice = { topics: parseTopics(options.topics), questions: options.questions }
  const rafts = await loadExamRafts()
  const paperFor = memoize((seed: number) => practicePaper(seed, choice, rafts))
  paperFor(options.seed) // reports a choice that is not possible before the page opens

  const render = (query: URLSearchParams): string => {
    const seed = query.get("seed") ?? String(options.seed)
    if (!/^\d{1,10}$/.test(seed)) throw new Error(`There is no practice paper “${seed}”. Expected a number.`)
    return formatPractice(Number(seed), paperFor(Number(seed)), Object.fromEntries(query), rafts)
  }

  await servePage(options.open, async (after) => {
    const { address } = await serve(after, { listenOptions: options, files: new Map(), render })
    return { address: `${address}?seed=${options.seed}`, heading: bold(`Practice paper ${options.seed}`) }
  })
}
