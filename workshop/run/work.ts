/** Divides a project into the pieces of work that a learner can finish one by one. */
import { groupOf, isFurther } from "../course/core.ts"
import { readSpec } from "../course/spec.ts"
import { folder, type Stage } from "../course/stages.ts"
import type { CheckInfo } from "../suite/protocol.ts"
import { partsOf, type Part } from "./compile/parts.ts"

export interface Work {
  /** In project 11, each chapter is a core. */
  readonly kind: "core" | "part"
  /** `core`, a chapter's group such as `11c`, or an optional part's file. */
  readonly name: string
  /** The files of other optional parts, relative to the root. Changing them does not undo this work. */
  readonly ignored: readonly string[]
}

/** @returns each piece of work with the ids of its checks. It has passed when all of them have */
export async function workIn(
  stage: Stage,
  all: readonly CheckInfo[],
): Promise<readonly (Work & { readonly checks: readonly string[] })[]> {
  const spec = readSpec(stage)
  const parts = await partsOf(stage)
  const work = (kind: Work["kind"], name: string, checks: readonly CheckInfo[], isOwn: (part: Part) => boolean) => {
    const others = parts.filter((part) => part.isWholeFile && !isOwn(part))
    const ignored = others.map(({ file }) => `${folder("projects", stage)}/${file}`)
    return checks.length === 0 ? [] : [{ kind, name, ignored, checks: checks.map(({ id }) => id) }]
  }
  const core = all.filter((check) => !isFurther(spec, check))
  if (spec.isChoice) {
    return [...new Set(core.map(groupOf))].flatMap((chapter) => {
      const checks = core.filter((check) => groupOf(check) === chapter)
      return work("core", chapter, checks, ({ group }) => group === chapter)
    })
  }
  const optional = parts.flatMap((part) => {
    const checks = all.filter(({ rules }) => rules.some((rule) => part.rules.includes(rule)))
    return work("part", part.file, checks, (other) => other === part)
  })
  return [...work("core", "core", core, () => false), ...optional]
}
