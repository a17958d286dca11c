/** Gives each rule of a spec an anchor, puts its number first, and ends the page with an index of its rules. */
import { parseRules, type Rule } from "../../workshop/course/spec.ts"
import { ownHtml, type State } from "./tokens.ts"

const anchorOfRule = (number: number): string => `rule-${number}`

export function markRules(state: State): void {
  const rules = parseRules(state.src)
  for (const rule of rules) markRule(state, rule)

  // If all rules are in one step, they already stand together.
  const steps = new Set(rules.map(({ lessonStep }) => lessonStep))
  if (steps.size >= 2) addIndex(state, rules)
}

function markRule(state: State, { number, line }: Rule): void {
  const { tokens } = state
  const index = tokens.findIndex(({ type, map }) => type === "list_item_open" && map?.[0] === line - 1)
  if (index === -1) return

  const list = tokens.slice(0, index).findLast(({ type, level }) => type === "bullet_list_open" && level === 0)
  list?.attrSet("class", "rules")
  tokens[index]?.attrSet("id", anchorOfRule(number))

  // In the Markdown, the number ends the rule's text, as `<sub>rule 7</sub>`.
  const text = tokens.slice(index).find(({ type }) => type === "inline")?.children ?? []
  text.splice(text.findLastIndex(({ content }) => content === "<sub>"))
  tokens.splice(index + 1, 0, ownHtml(state, `<span class="rule-number">Rule ${number}</span> `))
}

function addIndex(state: State, rules: readonly Rule[]): void {
  const items = rules
    .toSorted((a, b) => a.number - b.number)
    .map(({ number, name }) => {
      const link = `<a href="#${anchorOfRule(number)}">${state.md.renderInline(name)}</a>`
      return `<li value="${number}">${link}</li>`
    })

  // The index is folded, since a rule's name can give away the result of an experiment.
  const folded = `<details><summary>Show this page's ${rules.length} rules</summary><ol>${items.join("")}</ol></details>`

  // The heading needs a line of its own. If links follow it, the pattern by which VitePress's search finds headings
  // backtracks for many minutes.
  state.tokens.push(ownHtml(state, `<h2 id="index-of-rules">Index of rules</h2>\n${folded}\n`))
}
