// What the commands and the lab load: the reference solution to project 8, and what they need beyond its contract.

export * from "../../08-testing/index.ts"
export { brokenInvariant, invariants } from "../invariants/invariants.ts"
export { suggest } from "./suggest.ts"
