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

export default defineConfig(
  globalIgnores([".workshop", "private", "submissions"]),
  js.configs.recommended,
  {
    files: ["**/*.ts"],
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
    // Students have a style of their own, so these rules apply only to the files that we write.
    files: [
      "{.ci,docs,solutions,tests,workshop}/**/*.{ts,js,cjs}",
      "projects/*/{contract.ts,given/**/*.ts}",
      "{eslint,vitest}.*.{ts,js}",
    ],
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
    files: ["workshop/tests/**/*.ts"],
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
