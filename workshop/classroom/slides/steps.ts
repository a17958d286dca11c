/** The HTML attributes with which reveal.js shows each of `count` elements in place of the previous one. */
export function stepAttributes(i: number, count: number): string {
  const fragment = i === 0 ? "fragment fade-out" : i < count - 1 ? "fragment current-visible" : "fragment"
  return `class="step ${count === 1 ? "" : fragment}" data-fragment-index="${Math.max(0, i - 1)}"`
}
