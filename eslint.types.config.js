import { defineConfig } from "eslint/config"
import base, { ourFiles } from "./eslint.config.js"

// Adds the rules that need type information. Each has caught real bugs here. They take three times as long as all the
// others combined, so `npm run lint` skips them. Editors can use this file, and the weekly workflow does.
export default defineConfig(base, {
  files: ourFiles.map((pattern) => [pattern, "**/*.{ts,tsx}"]), // a file must match both patterns
  languageOptions: { parserOptions: { projectService: true } },
  rules: {
    "@typescript-eslint/no-floating-promises": "error",
    "@typescript-eslint/no-misused-promises": "error",
    "@typescript-eslint/switch-exhaustiveness-check": ["error", { considerDefaultExhaustiveForUnions: true }],
  },
})
