/**
 * Learners get the simulator's timers and disk from us, and may write their own later. Some checks cover both cases.
 */
import { check } from "#suite"

const parts = {
  timers: { rule: 64, name: "TimerPair" },
  disk: { rule: 65, name: "Disk" },
}

/**
 * Defines a check of the core, which runs our `timers.ts` and `disk.ts`, and the same check for a learner's own version
 * of one of them.
 * @param further  that part, and the id of its check
 */
export function checkWithPart(
  id: string,
  rules: readonly number[],
  further: { readonly part: keyof typeof parts; readonly id: string },
  title: string,
  body: () => void,
): void {
  const { rule, name } = parts[further.part]
  check(id, rules, title, body)
  check(further.id, [...rules, rule], `with your \`${name}\`: ${title}`, body)
}
