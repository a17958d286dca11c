/** A bundle's `process` refers to this export: Node's own in a suite, and in a project the one from `lockdown.ts`. */
export { default as process } from "node:process"
