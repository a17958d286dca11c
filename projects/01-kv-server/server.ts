// 1d. The server: the socket layer around `apply`.

import { notImplemented } from "../not-implemented.ts"
import type { Server, ServerOptions } from "./contract.ts"

export async function startServer(options: ServerOptions): Promise<Server> {
  // What does the server need only once, and what does it need for each connection?
  return await Promise.resolve(notImplemented("startServer", "1, rules 28 to 34 and 41"))
}
