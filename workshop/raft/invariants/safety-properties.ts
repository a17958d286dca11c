/**
 * What the five safety properties of the paper's Figure 3 say, in the words of project 7's rule 23. A student need not
 * have read the paper.
 */
export const figure3Descriptions: ReadonlyMap<string, string> = new Map([
  ["Election Safety", "A term has at most one leader"],
  ["Leader Append-Only", "A leader only appends to its log"],
  ["Log Matching", "Logs that share an entry are identical up to it"],
  ["Leader Completeness", "A leader has every entry committed in earlier terms"],
  ["State Machine Safety", "No two servers apply different entries at an index"],
])
