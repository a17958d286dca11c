// Lets Vitest load its configuration from the installed course. Node itself refuses TypeScript in a package.
import "./load-typescript.js"

export default (await import("./own-repository-config.ts")).config
