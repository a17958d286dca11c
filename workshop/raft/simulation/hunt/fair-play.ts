/**
 * A nemesis is a student's function that attacks a simulated cluster. This file lets it do only what Raft must
 * tolerate.
 */

import * as z from "zod"
import type { Message } from "../../../../projects/03-planning/contract.ts"
import type { CreateNemesis, NemesisRandom } from "../../../../projects/09-simulation/contract.ts"
import type { Attack, Seen } from "../../../../projects/09-simulation/given/attack.ts"
import { deepFreeze } from "../../../test-runner/suite/values/freeze.ts"
import { showOnOneLine } from "../../../test-runner/suite/values/show.ts"

/** The nemesis is at fault: it has thrown, has hung, or has tried something that is not allowed. */
export class NemesisError extends Error {
  override readonly name = "NemesisError"
}

/**
 * The most attacks that a nemesis may return for one step. It is enough for every kind of attack on every server and
 * message.
 */
const maxAttacks = 100

/**
 * Wraps a nemesis so that it cannot cheat. The nemesis gets frozen data, and the simulator gets validated copies of its
 * attacks. An attack that `attack.ts` does not define causes a `NemesisError`.
 */
export function withFairPlay(create: CreateNemesis): CreateNemesis {
  return (random) => {
    const nemesis: unknown = create(nemesisRandomOf(random))
    if (typeof nemesis !== "function") {
      throw new NemesisError(`expected a function that is called for every step, but got ${showOnOneLine(nemesis)}`)
    }

    return (seen) => {
      const attacks: unknown = Reflect.apply(nemesis, undefined, [deepFreeze(seen)])
      if (!Array.isArray(attacks) || attacks.length > maxAttacks) {
        throw invalidAttack(seen, attacks, `expected a list of at most ${maxAttacks} attacks, or [] for none`)
      }
      return Array.from(attacks, (attack) => parseAttack(attack, seen))
    }
  }
}

/**
 * Hides the generator behind plain functions. Its class also draws the servers' timeouts, so the nemesis must not reach
 * it.
 */
function nemesisRandomOf(random: NemesisRandom): NemesisRandom {
  return {
    next: () => random.next(),
    below: (n) => random.below(n),
    chance: (probability) => random.chance(probability),
    pick: (list) => random.pick(list),
  }
}

const time = z.custom<number>((value) => typeof value === "number" && value >= 0, "expected milliseconds, 0 or more")
const message = z.custom<Message>((value) => value !== undefined, "expected one of the messages in `sent`")
const server = z.string("expected a server's id, such as `after.id`")

const attackSchema = z.discriminatedUnion(
  "kind",
  [
    z.strictObject({ kind: z.literal(["crash", "isolate", "hurry"]), server, for: time }),
    z.strictObject({ kind: z.literal("drop"), message }),
    z.strictObject({ kind: z.literal("delay"), message, by: time }),
    z.strictObject({ kind: z.literal("duplicate"), message, after: time }),
  ],
  "expected an object whose kind is crash, isolate, hurry, drop, delay or duplicate",
)

function parseAttack(value: unknown, seen: Seen): Attack {
  const parsed = attackSchema.safeParse(value)
  if (!parsed.success) {
    const [issue] = parsed.error.issues
    const field = issue?.path[0]
    const why = issue?.message ?? ""
    throw invalidAttack(seen, value, field === undefined || field === "kind" ? why : `\`${String(field)}\`: ${why}`)
  }

  const attack = parsed.data
  if ("message" in attack && !seen.sent.includes(attack.message)) {
    throw invalidAttack(
      seen,
      value,
      "`message` must be one of those in `sent`, not a copy or the message of another step",
    )
  }
  if ("server" in attack && !seen.after.voters.includes(attack.server)) {
    throw invalidAttack(seen, value, `unknown server; expected one of ${seen.after.voters.join(", ")}`)
  }
  return attack
}

function invalidAttack({ now }: Seen, value: unknown, why: string): NemesisError {
  return new NemesisError(`at ${(now / 1000).toFixed(3)} s, it returned ${showOnOneLine(value)}: ${why}`)
}
