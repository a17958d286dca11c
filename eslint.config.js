import js from "@eslint/js"
import { defineConfig, globalIgnores } from "eslint/config"
import tseslint from "typescript-eslint"

/** Prettier's `printWidth`. */
const maxColumns = 120

/** Prettier does not wrap comments. This rule reports those that reach too far, unless the line has a URL. */
const commentWidth = {
  create: (context) => ({
    Program() {
      for (const { loc } of context.sourceCode.getAllComments()) {
        for (let line = loc.start.line; line <= loc.end.line; line++) {
          const text = context.sourceCode.lines[line - 1]
          if (text.length <= maxColumns || text.includes("://")) continue

          context.report({ loc: { line, column: maxColumns }, message: `Wrap this comment at ${maxColumns} columns.` })
        }
      }
    },
  }),
}

const listOfValues = "ArrayExpression:not(:has(> SpreadElement))"

/** The part of our style that a program can check. CONTRIBUTING.md shows the rest. */
const plainCode = {
  curly: ["error", "multi-line", "consistent"],
  "no-cond-assign": ["error", "always"],
  "no-duplicate-imports": "error",
  "no-nested-ternary": "error",
  "one-var": ["error", "never"],
  "workshop/comment-width": "error",
  "no-restricted-syntax": [
    "error",
    {
      selector: `VariableDeclarator[id.type="ArrayPattern"] > ${listOfValues}`,
      message: "Declare each variable on its own line.",
    },
    {
      selector: `VariableDeclarator[id.type="ArrayPattern"] > TSAsExpression > ${listOfValues}`,
      message: "Declare each variable on its own line.",
    },
    {
      selector: `AssignmentExpression[left.type="ArrayPattern"] > ${listOfValues}`,
      message: "Assign each variable on its own line.",
    },
    {
      selector: ":not(ExpressionStatement, ForStatement, ArrowFunctionExpression) > AssignmentExpression",
      message: "Make this assignment a statement of its own.",
    },
    {
      selector: "SpreadElement > :matches(ArrayExpression, ObjectExpression)",
      message: "List these values directly, or give the group a name.",
    },
  ],
}

/** The files that we write. All others are a student's. */
export const ourFiles = [
  "{.ci,docs,solutions,tests,workshop}/**/*.{ts,tsx,js,cjs,mjs}",
  "projects/*/{contract.ts,given/**/*.ts}",
  "projects/not-implemented.ts",
  "{eslint,vitest}.*.{ts,js}",
]

/** The rules for our own files. `npm run tidy` also applies them to the skeletons, as we ship them. */
export const ourRules = defineConfig(
  js.configs.recommended,
  {
    files: ["**/*.{ts,tsx}"],
    extends: [tseslint.configs.strict, tseslint.configs.stylistic],
    rules: {
      "max-lines": ["error", { max: 300, skipBlankLines: true, skipComments: true }],
      "max-lines-per-function": ["error", { max: 60, skipBlankLines: true, skipComments: true }],
      "no-control-regex": "off", // the protocols here contain control characters
      "@typescript-eslint/consistent-type-imports": "error",
      "@typescript-eslint/no-unused-vars": ["error", { argsIgnorePattern: "^_", varsIgnorePattern: "^_" }],
    },
  },
  {
    files: ourFiles,
    plugins: { workshop: { rules: { "comment-width": commentWidth } } },
    rules: plainCode,
  },
  {
    // Check groups are naturally long.
    files: ["tests/**/*.ts"],
    rules: { "max-lines": "off", "max-lines-per-function": "off" },
  },
  {
    // Skeletons do not use their arguments yet, and some methods only throw.
    files: ["projects/**/*.ts"],
    rules: {
      "max-lines": "off",
      "max-lines-per-function": "off",
      "@typescript-eslint/no-unused-vars": "off",
      "@typescript-eslint/no-useless-constructor": "off",
    },
  },
  {
    files: ["workshop/tests/**/*.{ts,tsx}"],
    rules: {
      "max-lines-per-function": "off", // a `describe` is a list of tests
      "no-restricted-properties": [
        "error",
        { object: "vi", property: "mock", message: "Test files share modules, so a mock depends on their order." },
      ],
    },
  },
  { files: ["**/*.js", "**/*.cjs"], languageOptions: { globals: { process: "readonly" } } },
)

/**
 * The rules for a student's files. Students have a style of their own, so these report only code that cannot do what
 * its author meant.
 */
const mistakes = {
  "for-direction": "error",
  "no-constant-binary-expression": "error",
  "no-dupe-else-if": "error",
  "no-dupe-keys": "error",
  "no-duplicate-case": "error",
  "no-self-assign": "error",
  "no-unsafe-negation": "error",
  "use-isnan": "error",
  "valid-typeof": "error",
}

export default defineConfig(
  globalIgnores([".workshop", ".backups", "course*", "private", "submissions"]),
  { files: ourFiles, extends: [ourRules] },
  {
    files: ["**/*.{ts,js,cjs,mjs}"],
    ignores: ourFiles,
    extends: [tseslint.configs.base],
    linterOptions: { reportUnusedDisableDirectives: "off" },
    rules: mistakes,
  },
)
