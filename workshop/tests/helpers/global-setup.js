// Lets Vitest's main process import `warm-up.ts`. Only its workers are started with the hook for TypeScript.
import "../../test-runner/vitest/load-typescript.js"

export const { setup } = await import("./warm-up.ts")
