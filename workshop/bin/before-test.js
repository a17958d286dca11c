// `npm test` starts with this file, since students type that command out of habit.
import { requireSetup } from "./setup.js"

requireSetup()
process.stdout.write(
  "To test your own code, press Ctrl-C and run: npx workshop test  (npm test checks the course itself)\n",
)
