// `npm test` runs this file first. If the packages are not installed, it says so more clearly than the shell would.
import { requireSetup } from "./setup.js"

requireSetup()
