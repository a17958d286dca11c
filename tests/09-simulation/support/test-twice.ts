/**
 * Defines tests that run twice. It is optional for students to write the simulator's timers and disk. Until they do,
 * those two modules fall back to the reference solution. So some tests are needed with either version.
 */
import { group, test } from "#suite"

/** For each optional module, the spec's rule about it and the name of its class. */
const modules = {
  timers: { rule: 44, name: "TimerPair" },
  disk: { rule: 46, name: "Disk" },
}

/**
 * Defines the same test twice: as a required test, which runs with the reference solution's `timers.ts` and `disk.ts`,
 * and as an optional test, with the student's own version of one of them.
 * @param optional  which module the student's version replaces, and the id of the second test
 */
export function testTwice(
  id: string,
  rules: readonly number[],
  optional: { readonly module: keyof typeof modules; readonly id: string },
  title: string,
  body: () => void,
): void {
  const { rule, name } = modules[optional.module]
  test(id, title, { rules }, body)
  group("9j", "Slow servers", () => {
    test(optional.id, `with your \`${name}\`: ${title}`, { rules: [...rules, rule] }, body)
  })
}
