// Refuses any package manager but npm. Each of them runs this file before installing.
import { packageManager, refuse } from "./setup.js"

const manager = packageManager()
if (manager !== "npm") refuse(`this course needs npm, not ${manager}. Run: npm ci`)
