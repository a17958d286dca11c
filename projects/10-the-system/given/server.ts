/** Given: runs one of the cluster's servers as a process. */
import { startServer } from "#10-the-system"
import { runServer } from "./internal/program.ts"

const usage = "npx workshop run 10 --id <server> [--cluster <file>] [--data <folder>] [--new]"

await runServer(usage, {}, (options) => startServer(options))
