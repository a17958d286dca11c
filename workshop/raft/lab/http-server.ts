import { once } from "node:events"
import { createServer, type IncomingMessage, type ServerResponse } from "node:http"
import type { AddressInfo } from "node:net"
import { extname } from "node:path"
import { json } from "node:stream/consumers"
import type { After } from "../../lib/clean-up.ts"
import { isFree } from "../../lib/ports.ts"
import { UsageError } from "../../lib/stages.ts"
import { messageOf } from "../../lib/text/style.ts"
import type { Files } from "../../lib/files.ts"

export interface ServeOptions {
  readonly files: Files
  /** Handles POST requests from the page. If it throws, the page shows the error message. */
  readonly handle?: (request: unknown) => Promise<unknown>
  /** Default: `preferredPort`, or any free port if that is in use. */
  readonly port?: number | undefined
  readonly preferredPort?: number
}

const contentTypes: Readonly<Record<string, string>> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".woff2": "font/woff2",
}

/** Serves files on localhost. `broadcast` sends an event to all open pages. */
export async function serve(
  after: After,
  { files, handle, port, preferredPort = 8020 }: ServeOptions,
): Promise<{ readonly address: string; readonly broadcast: (line: string) => void }> {
  const pages = new Set<ServerResponse>()
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const path = new URL(request.url ?? "", "http://localhost").pathname.slice(1) || "index.html"
    const file = files.get(path)
    if (!isSameOrigin(request)) {
      writeHead(response, 403).end("the lab only accepts requests from its own page")
    } else if (handle && request.method === "POST" && path === "api") {
      const result = await handle(await json(request))
      writeHead(response, 200, "application/json").end(JSON.stringify(result))
    } else if (path === "events") {
      writeHead(response, 200, "text/event-stream").write(":\n\n")
      pages.add(response.on("close", () => pages.delete(response)))
    } else {
      writeHead(response, file === undefined ? 404 : 200, contentTypes[extname(path)]).end(file ?? "not found")
    }
  }
  const server = createServer((request, response) => {
    respond(request, response).catch((error: unknown) => {
      writeHead(response, 400).end(messageOf(error))
    })
  })
  after(() => {
    server.close().closeAllConnections()
  })
  if (port !== undefined && !(await isFree(port)))
    throw new UsageError(`--port ${port}: port not available; choose another or omit --port`)
  server.listen(port ?? ((await isFree(preferredPort)) ? preferredPort : 0), "127.0.0.1")
  await once(server, "listening")
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    broadcast: (line) => {
      for (const page of pages) page.write(`data: ${line}\n\n`)
    },
  }
}

const writeHead = (response: ServerResponse, status: number, type = "text/plain"): ServerResponse =>
  response.writeHead(status, {
    "content-type": `${type}; charset=utf-8`,
    "cache-control": "no-store",
    "content-security-policy": "frame-ancestors 'self'", // the lab's index.html has further restrictions
  })

/**
 * Whether a request comes from one of this server's pages. Pages on other sites can send requests to this server, even using
 * their own host name, but they cannot forge these headers.
 */
function isSameOrigin({ headers: { host, origin, ...rest }, socket }: IncomingMessage): boolean {
  if (rest["sec-fetch-site"] === "cross-site" && rest["sec-fetch-mode"] !== "navigate") return false
  const hosts = ["127.0.0.1", "localhost"].map((name) => `${name}:${socket.localPort}`)
  return hosts.includes(host ?? "") && (origin === undefined || hosts.some((each) => origin === `http://${each}`))
}
