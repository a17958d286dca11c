/** The rules of the specs, in the form in which the lab's page quotes them and links to them. */
import { readSpec } from "../course/spec.ts"
import { fullStage, raftStages, testingStage, type Stage } from "../course/stages.ts"
import { UsageError } from "../lib/usage-error.ts"

interface QuotedRule {
  /** The rule's whole text. Only the rules of projects 4 to 7 have it, since only those can be found to be broken. */
  readonly text: string | undefined
  /** The address of the rule in the book, relative to the front page. */
  readonly address: string
}

/** The keys are a project and the number of a rule, as in `6.9`. */
export type RuleBook = Readonly<Record<string, QuotedRule>>

export function readRuleBook(): RuleBook {
  return Object.fromEntries([...raftStages, testingStage, fullStage].flatMap(rulesOf))
}

function rulesOf(stage: Stage): readonly (readonly [string, QuotedRule])[] {
  try {
    return readSpec(stage).rules.map(({ number, text, path }) => {
      const page = path.replace(/README\.md$/, "").replace(/\.md$/, ".html")
      const quoted = { text: raftStages.includes(stage) ? text : undefined, address: `${page}#rule-${number}` }
      return [`${stage.n}.${number}`, quoted]
    })
  } catch (error) {
    if (error instanceof UsageError) return [] // the student has deleted a page, and the lab can do without it
    throw error
  }
}
