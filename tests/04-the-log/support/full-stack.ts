/** Lets a test find code that spreads a long list into arguments. */

/**
 * Calls `body` with a nearly full call stack. Code such as `push(...entries)` puts every entry on the stack, and
 * normally overflows it at about 120,000 entries. Here 10,000 are enough, which makes the test much faster.
 */
export function onFullStack(body: () => void): void {
  const fits = (count: number): boolean => {
    try {
      Reflect.apply(() => undefined, undefined, Array(count))
      return true
    } catch {
      return false
    }
  }

  // Find by bisection about how many arguments fit on the stack.
  const precision = 500
  let most = 0
  let tooMany = 2 ** 21
  while (tooMany - most > precision) {
    const count = Math.floor((most + tooMany) / 2)
    if (fits(count)) most = count
    else tooMany = count
  }

  // Fill the stack with unused arguments to `body`, and leave room for only this many more.
  const freeSlots = 8_000
  Reflect.apply(body, undefined, Array(most - freeSlots))
}
