/** Checks the type of what a student's `step` returns, before the lab tries to judge it or to draw it. */
import type * as z from "zod"
import type { Raft } from "../../../projects/08-testing/contract.ts"
import { typeMismatchFailure } from "../../test-runner/suite/type-mismatches.ts"
import type { ResultShapes } from "../invariants/rule-checker.ts"
import { hasProject11 } from "../requests/reads.ts"
import { InvalidResult } from "./replayer.ts"

/** Makes `step` throw an `InvalidResult`, in the words that a failing test would use. */
export function withCheckedResults<R extends Raft>(raft: R, shapes: ResultShapes): R {
  const step: Raft["step"] = (before, event) => {
    const stepped = raft.step(before, event)
    if (!hasProject11(before)) {
      requireShape(stepped, shapes.stepResult)
      return stepped
    }

    requireShape(stepped, shapes.fullStepResult)
    for (const effect of stepped.effects) {
      if (effect.type === "send") requireShape(effect, shapes.fullSendEffect)
    }
    return stepped
  }
  return { ...raft, step }
}

function requireShape(value: unknown, shape: z.ZodType): void {
  const failure = typeMismatchFailure("step", "result", value, shape)
  if (failure) throw new InvalidResult(failure.summary)
}
