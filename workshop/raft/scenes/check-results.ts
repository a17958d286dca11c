/** Checks the type of what a student's `step` returns, before the lab tries to judge it or to draw it. */
import * as z from "zod"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { typeMismatchFailure } from "../../suite/type-mismatches.ts"
import { envelope, message, node, stepResult } from "../loader/contract-shapes.ts"
import { hasProject11 } from "./reads.ts"
import { InvalidResult } from "./replayer.ts"

const typesOfProject11 = ["InstallSnapshot", "InstallSnapshotResponse", "Confirm", "ConfirmResponse"] as const

/** Project 11 has further effects, which the lab doesn't draw, and further messages. */
const resultOfProject11 = z.object({ state: node, effects: z.array(z.object({ type: z.string() })) })
const messageOfProject11 = z.discriminatedUnion("type", [
  ...message.options,
  z.object({ type: z.enum(typesOfProject11), ...envelope }),
])

/** Makes `step` throw an `InvalidResult`, in the words that a failing test would use. */
export function withCheckedResults<R extends Raft>(raft: R): R {
  const step: Raft["step"] = (before, event) => {
    const stepped = raft.step(before, event)
    if (!hasProject11(before)) {
      requireShape(stepped, stepResult)
      return stepped
    }

    requireShape(stepped, resultOfProject11)
    for (const effect of stepped.effects) {
      if (effect.type === "send") requireShape(effect, z.object({ message: messageOfProject11 }))
    }
    return stepped
  }
  return { ...raft, step }
}

function requireShape(value: unknown, shape: z.ZodType): void {
  const failure = typeMismatchFailure("step", "result", value, shape)
  if (failure) throw new InvalidResult(failure.summary)
}
