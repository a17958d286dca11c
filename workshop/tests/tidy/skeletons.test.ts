/**
 * Holds the skeletons to our own rules. `npm run typecheck`, `lint` and `check` cannot do that, because they
 * must accept whatever correct code a student has written in the same files. These tests read the recorded skeletons.
 */
import { spawnSync } from "node:child_process"
import { join } from "node:path"
import { ESLint } from "eslint"
import * as prettier from "prettier"
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { ourRules } from "../../../eslint.config.js"
import { isWrittenByStudents, readSkeletons } from "../../course/skeletons.ts"
import { readFiles, typeScriptFilesIn, writeFiles } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"

const skeletons = Object.entries(readSkeletons())

test("the skeletons, and the examples that import them, compile with our options", () => {
  const folder = makeTempFolder("skeletons")
  const tsconfig = {
    extends: join(courseRoot, "tsconfig.json"),
    // `#NN-name` means the skeleton. With `rootDirs`, an example can still import a file from `workshop/`.
    compilerOptions: { customConditions: [], rootDirs: [folder, courseRoot] },
    include: ["projects", "docs/examples"],
  }
  writeFiles(folder, skeletons)
  writeFiles(folder, readFiles(typeScriptFilesIn("docs/examples")))
  writeFiles(folder, [["tsconfig.json", JSON.stringify(tsconfig)]])

  const compiler = join(courseRoot, "node_modules/typescript-7/bin/tsc")
  const { status, stdout } = spawnSync(process.execPath, [compiler, "-p", "."], { cwd: folder, encoding: "utf8" })

  expect({ status, stdout }).toEqual({ status: 0, stdout: "" })
})

test("the skeletons keep our lint rules", async () => {
  const eslint = new ESLint({ cwd: courseRoot, overrideConfigFile: true, overrideConfig: ourRules })

  const problems: string[] = []
  for (const [path, text] of skeletons.filter(([path]) => path.endsWith(".ts") && isWrittenByStudents(path))) {
    const results = await eslint.lintText(text, { filePath: path })
    const messages = results.flatMap((result) => result.messages)
    problems.push(...messages.map(({ line, message }) => `${path}:${line}: ${message}`))
  }

  expect(problems).toEqual([])
})

test("the files in projects/ are formatted (to format them: npm run format, then npm run regenerate)", async () => {
  const unformatted: string[] = []
  for (const [path, text] of skeletons) {
    const filepath = join(courseRoot, path)
    const { inferredParser } = await prettier.getFileInfo(filepath)
    if (inferredParser === null) continue

    const options = await prettier.resolveConfig(filepath, { editorconfig: true })
    if (!(await prettier.check(text, { ...options, filepath }))) unformatted.push(path)
  }

  expect(unformatted).toEqual([])
})
