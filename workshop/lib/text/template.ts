/**
 * Keeps the sections of a template whose conditions are all among `facts`. A section starts at a line that lists its
 * conditions, such as `<!-- no suites, solutions -->`. The section after `<!-- end -->` is always kept.
 */
export function sectionsFor(facts: readonly string[], text: string): string {
  const kept: string[] = []
  let isIncluded = true

  for (const line of text.split("\n")) {
    const conditions = /^<!-- (.*) -->$/.exec(line)?.[1]?.split(", ")
    if (conditions) isIncluded = conditions.every((condition) => condition === "end" || facts.includes(condition))
    else if (isIncluded) kept.push(line)
  }

  return kept.join("\n")
}
