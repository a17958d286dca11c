/** Writes a kit's `package.json`. */
import { manifestSchema } from "../../course/manifest.ts"
import { formatJson } from "../../lib/text/style.ts"

/** The packages that a kit's folders and sealed suites need, and the tools that a student runs through npm. */
const keptPackages = [
  "@eslint/js",
  "@informalsystems/quint",
  "@redis/client",
  "@sveltejs/acorn-typescript",
  "@types/node",
  "acorn",
  "commander",
  "esbuild",
  "eslint",
  "fast-check",
  "markdown-it",
  "nanotar",
  "picocolors",
  "preact",
  "preact-render-to-string",
  "prettier",
  "tsx",
  "typescript",
  "typescript-7",
  "typescript-eslint",
  "vitepress",
  "vitest",
  "zod",
]

/** The fields with which npm can install the course in somebody's repository. A kit is no such package. */
const packageFields = ["bin", "files", "peerDependencies"]

function onlyKept(versions: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(versions).filter(([name]) => keptPackages.includes(name)))
}

/** @param text  our own `package.json`, which has more packages and other scripts */
export function packageFor(text: string, hasSuites: boolean): string {
  const { dependencies, devDependencies, ...others } = manifestSchema.parse(JSON.parse(text))
  const rest = Object.fromEntries(Object.entries(others).filter(([field]) => !packageFields.includes(field)))
  const install = "node workshop/bin/install.js"
  const test = hasSuites ? "node workshop/bin/workshop.js test" : "node workshop/bin/before-test.js && vitest run"

  const forKit = {
    ...rest,
    description: "Build the Raft consensus algorithm in TypeScript, in eleven projects (student copy)",
    scripts: {
      preinstall: "node workshop/bin/preinstall.js",
      start: `${install} && node workshop/bin/workshop.js`,
      test: `${install} && ${test}`,
      typecheck: "node node_modules/typescript-7/bin/tsc -p projects",
      lint: "eslint projects",
      format: "prettier --write projects",
    },
    dependencies: onlyKept(dependencies),
    devDependencies: onlyKept(devDependencies),
  }
  return formatJson(forKit)
}
