// `npm test` runs this file before Vitest. If a package is missing, it says so more clearly than the shell would.
import { requireDevelopmentPackages, requireSetup } from "./setup.js"

requireSetup()
requireDevelopmentPackages()
