/**
 * The settings of the book's search. VitePress sends the functions in this file to the browser as text, so they cannot
 * use anything outside themselves.
 */
import type { DefaultTheme } from "vitepress"

/**
 * The factor for the score of a page's sections. Nearly everybody who searches is a student, so lessons come first.
 * @param address  the address of a section, such as `docs/learn/introduction.html#terms`
 */
function weightOfPage(address: string): number {
  const forMaintainers = /(^|\/)(CHANGELOG|CONTRIBUTING|SECURITY|AGENTS)\.html|(^|\/)docs\/(adr|contributing)\//
  const forInstructors = /(^|\/)docs\/teach\//
  const lessons = /(^|\/)(projects|docs\/learn)\//

  if (forMaintainers.test(address)) return 0.05
  if (forInstructors.test(address)) return 0.25
  return lessons.test(address) ? 1 : 0.7
}

/** "Figure 8" is one word. As two, it would match every page of project 8 that mentions any figure. */
function splitIntoWords(text: string): string[] {
  return text.replace(/\b(figure)\s+(\d)/gi, "$1$2").split(/[\n\r\p{Z}\p{P}]+/u)
}

/** The share of a word's letters that may be mistyped. A short word gets none, or "seed" would find "send". */
function toleranceFor(word: string): number {
  return word.length <= 4 || /\d/.test(word) ? 0 : 0.2
}

export const searchOptions: DefaultTheme.LocalSearchOptions = {
  miniSearch: {
    options: { tokenize: splitIntoWords },
    // A result must have every word. Otherwise a lesson with one of them would hide a page with little weight that has
    // them all.
    searchOptions: { combineWith: "AND", fuzzy: toleranceFor, boostDocument: weightOfPage },
  },
}
