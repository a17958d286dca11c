/** The HTML attributes with which reveal.js shows each of `count` elements in place of the previous one. */
export function stepAttributes(i: number, count: number) {
  return { class: `step ${fragmentClass(i, count)}`, "data-fragment-index": Math.max(0, i - 1) }
}

function fragmentClass(i: number, count: number): string {
  if (count === 1) return ""
  if (i === 0) return "fragment fade-out"
  return i < count - 1 ? "fragment current-visible" : "fragment"
}
