/** The colours of code, in the book and in the editor. They come from `colours.css`, so they suit both themes. */
export const codeColours = {
  plain: "var(--ink)",
  comment: "var(--soft)",
  keyword: "var(--t4)",
  string: "var(--t3)",
  constant: "var(--t2)",
  type: "var(--t6)",
  function: "var(--t1)",
} as const
