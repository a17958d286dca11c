/**
 * esbuild injects this file into bundles, so that the name `process` in them refers to this export. In a suite, that is
 * Node's own `process`. In a project, it is the restricted one from `lockdown.ts`.
 */
export { default as process } from "node:process"
