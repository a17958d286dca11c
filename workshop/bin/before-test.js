// `npm test` runs this file first. If the packages are not installed, it says so more clearly than the shell would.
import { requireDevelopmentPackages, requireSetup } from "./setup.js"

requireSetup()
requireDevelopmentPackages()
