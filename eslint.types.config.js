import { defineConfig } from "eslint/config"
import base, { ourFiles } from "./eslint.config.js"

// With `projectService`, ESLint would load all the browser's code again for each page's folder, and run out of memory.
const typeScriptProjects = ["tsconfig.json", "workshop/web/page/tsconfig.json", "docs/examples/tsconfig.json"]

// Adds the rules that need type information. Each has caught real bugs here. They take three times as long as all the
// others combined, so `npm run lint` skips them. Editors can use this file, and the weekly workflow does.
export default defineConfig(base, {
  files: ourFiles.map((pattern) => [pattern, "**/*.{ts,tsx}"]), // a file must match both patterns
  ignores: ["docs/teach/class/**"], // these sample submissions belong to no TypeScript project
  languageOptions: { parserOptions: { project: typeScriptProjects } },
  rules: {
    "@typescript-eslint/no-floating-promises": "error",
    "@typescript-eslint/no-misused-promises": "error",
    "@typescript-eslint/switch-exhaustiveness-check": ["error", { considerDefaultExhaustiveForUnions: true }],
  },
})
