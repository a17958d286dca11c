import { Script } from "node:vm"
import { isCaged } from "../../run/messages.ts"
import { deepFreeze } from "../../suite/freeze.ts"

/** Evaluates one of our own CommonJS modules. @returns its exports */
export function evaluate(text: string, require: NodeJS.Require): unknown {
  const module = { exports: {} }
  // Raft functions may return shared constants. If a student's project 8 mutated one, it would report violations that it caused itself.
  const constants = isCaged ? [...text.matchAll(/^var (\w+) = [[{]/gm)].map(([, name]) => name).join() : ""
  const code = `(function (module, exports, require, freeze) {${text}\nfreeze([${constants}])\n})`
  const run = new Script(code, { filename: "linked.cjs" }).runInThisContext() as (...args: readonly unknown[]) => void
  run(module, module.exports, require, deepFreeze)
  return module.exports
}
