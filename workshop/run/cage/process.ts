/** In a suite, `process` refers to this export. The global `process` belongs to the project and can do almost nothing in a cage. */
export { default as process } from "node:process"
