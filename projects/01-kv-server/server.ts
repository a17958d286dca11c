// 1d. The server: the socket layer around `apply`.

import { notImplemented } from "../not-implemented.ts"
import type { Server, ServerOptions } from "./contract.ts"

export async function startServer(options: ServerOptions): Promise<Server> {
  // Which state is shared by the whole server, and which belongs to a single connection?
  return await Promise.resolve(notImplemented("startServer", "1, rules 28 to 34 and 41"))
}
