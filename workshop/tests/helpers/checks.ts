/** Made-up checks and rules. */
import { usualOptions, type Failure } from "../../suite/protocol.ts"

export function results(...checks: readonly (readonly [id: string, rules: readonly number[], failure?: Failure])[]) {
  return checks.map(([id, rules, failure]) => ({ ...usualOptions, id, rules, failure, title: id, group: "4a A" }))
}

export const rule = (number: number, isFurther = false) => ({
  number,
  text: "",
  finePrint: "",
  group: "",
  step: 0,
  path: "README.md",
  line: 1,
  isFurther,
  isInCore: false,
  isGiven: false,
})
