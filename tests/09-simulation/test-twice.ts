/**
 * The simulator's timers and disk fall back to the reference solution until students write their own, which is
 * optional. Some tests cover both cases.
 */
import { test } from "#suite"

const modules = {
  timers: { rule: 64, name: "TimerPair" },
  disk: { rule: 65, name: "Disk" },
}

/**
 * Defines the same test twice: as a required test, which runs with the reference solution's `timers.ts` and `disk.ts`,
 * and as an optional test, with the student's own version of one of them.
 * @param optional  which of the two that is, and the id of the second test
 */
export function testTwice(
  id: string,
  rules: readonly number[],
  optional: { readonly module: keyof typeof modules; readonly id: string },
  title: string,
  body: () => void,
): void {
  const { rule, name } = modules[optional.module]
  test(id, rules, title, body)
  test(optional.id, [...rules, rule], `with your \`${name}\`: ${title}`, body)
}
