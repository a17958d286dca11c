// `npm test` runs this file first. Students type that command out of habit, so it tells them how to test their own
// code.
import { requireSetup } from "./setup.js"

requireSetup()
process.stdout.write(
  "To test your own code, press Ctrl-C and run: npx workshop test  (npm test checks the course itself)\n",
)
