import { Script } from "node:vm"
import { deepFreeze } from "../../suite/freeze.ts"

/** Evaluates a CommonJS module from `link.ts`, which may call `freeze`. @returns its exports */
export function evaluate(text: string, require: NodeJS.Require): unknown {
  const module = { exports: {} }
  const code = `(function (module, exports, require, freeze) {${text}\n})`
  const run = new Script(code, { filename: "linked.cjs" }).runInThisContext() as (...args: readonly unknown[]) => void
  run(module, module.exports, require, deepFreeze)
  return module.exports
}
