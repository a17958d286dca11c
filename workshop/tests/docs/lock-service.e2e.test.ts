/** Follows the lesson on the lock service from top to bottom, as a student who has finished project 10. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { parseDocument, type Document } from "../../book/markdown.ts"
import { applyEdits, type Edit } from "../../test-runner/suite/mutants.ts"
import { Clone } from "../helpers/clone.ts"
import { studentProjectFiles } from "../helpers/student-work.ts"
import { examplesIn, runExample } from "./examples.ts"
import { expectAsShown } from "./rewrite.ts"

const folder = "projects/10-the-system"
const page = `${folder}/lock-service.md`

const student = new Clone("locks") // Vite cannot run in a folder with the default name, which has a "#"

/** The page describes these places in words, since every student's code differs. Its lines go above the quoted text. */
const insertionPoints: Readonly<Record<string, { readonly above: string; readonly imported: string }>> = {
  "machine.ts": { above: "const done = apply(state.store", imported: "applyLockCommand" },
  "engine.ts": { above: 'if (this.#state === "closed") return answer(', imported: "withTime" },
}

/** Each paragraph of a `diff` block is one edit. */
function editsIn(diff: string): readonly Edit[] {
  return diff.split("\n\n").map((paragraph) => {
    const without = (sign: string): string => {
      const lines = paragraph.split("\n").filter((line) => !line.startsWith(sign))
      return lines.map((line) => line.slice(1)).join("\n")
    }
    return { find: without("+"), replace: without("-") }
  })
}

/** Writes a block of code into the file that its marker names. */
function writeBlock({ comment = "", line, lines }: Document["fences"][number]): void {
  const [, action, file = ""] =
    /^(add to|change|insert in) (\S+)$/.exec(comment) ?? expect.fail(`${page}:${line}: no marker names a file`)

  const path = `${folder}/${file}`
  const before = existsSync(join(student.path, path)) ? student.read(path) : ""
  const code = lines.map(({ text }) => text).join("\n")

  if (action === "add to") {
    student.write(path, `${before}${code}\n\n`)
  } else if (action === "change") {
    student.write(path, applyEdits(before, editsIn(code), path))
  } else {
    const { above, imported } = insertionPoints[file] ?? expect.fail(`${file} has no insertion point`)
    const edited = applyEdits(before, [{ find: above, replace: `${code}\n${above}` }], path)
    student.write(path, `import { ${imported} } from "./locks.ts"\n${edited}`)
  }
}

test("the page's code has no type errors, and its commands print what it shows", async () => {
  for (const [path, text] of studentProjectFiles()) student.write(path, text)
  const lesson = parseDocument(page, student.read(page))
  const exported = join(makeTempFolder("exported"), "my-raft")

  for (const fence of lesson.fences) {
    if (fence.language !== "console") writeBlock(fence)

    for (const example of examplesIn({ ...lesson, fences: [fence] })) {
      const command = example.command.replace("../my-database", `"${exported}"`)
      await expectAsShown(example, runExample(command, student.path))
    }
  }

  expect(await runExample("npx tsc -p projects", student.path)).toEqual({ code: 0, printed: "" })
})
