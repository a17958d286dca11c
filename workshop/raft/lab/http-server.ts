import { once } from "node:events"
import { createServer, type IncomingMessage, type ServerResponse } from "node:http"
import type { AddressInfo } from "node:net"
import type { After } from "../../lib/clean-up.ts"
import { isFree } from "../../lib/ports.ts"
import { UsageError } from "../../lib/stages.ts"

const types: Readonly<Record<string, string>> = {
  html: "text/html",
  js: "text/javascript",
  css: "text/css",
  woff2: "font/woff2",
}

const usualPort = 8020

/**
 * Serves a page of the lab on this machine.
 * @param port    default: 8020, or any free port if that is taken
 * @param files   all files, by path
 * @param answer  answers the page's questions. If it throws an error, the page shows the message
 */
export async function serve(
  after: After,
  port: number | undefined,
  files: Readonly<Record<string, string | Buffer>>,
  answer: (question: unknown) => Promise<unknown>,
): Promise<{ readonly address: string; readonly broadcast: (line: string) => void }> {
  const pages = new Set<ServerResponse>()
  const server = createServer((request, response) => {
    void respond(request, response).catch((error: unknown) => {
      response.writeHead(400, { "content-type": "text/plain" }).end(error instanceof Error ? error.message : "")
    })
  })
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const name = request.url === "/" ? "index.html" : (request.url ?? "").slice(1)
    const file = Object.hasOwn(files, name) ? files[name] : undefined
    if (!isOwn(request, (server.address() as AddressInfo).port)) {
      response.writeHead(403, { "content-type": "text/plain" }).end("the lab only answers its own page")
    } else if (request.method === "POST" && name === "ask") {
      const reply = await answer(JSON.parse(await textOf(request)))
      response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(reply))
    } else if (name === "events") {
      response.writeHead(200, { "content-type": "text/event-stream", "cache-control": "no-store" }).write(":\n\n")
      pages.add(response.on("close", () => pages.delete(response)))
    } else {
      const type = types[name.split(".").at(-1) ?? ""] ?? "text/plain"
      response.writeHead(file === undefined ? 404 : 200, { ...headers, "content-type": `${type}; charset=utf-8` })
      response.end(file ?? "not found")
    }
  }
  after(() => {
    server.close().closeAllConnections()
  })
  if (port !== undefined && !(await isFree(port)))
    throw new UsageError(`--port ${port}: this port is not available; choose another one, or leave --port out`)
  server.listen(port ?? ((await isFree(usualPort)) ? usualPort : 0), "127.0.0.1")
  await once(server, "listening")
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    broadcast: (line) => {
      for (const page of pages) page.write(`data: ${line}\n\n`)
    },
  }
}

const headers = {
  "cache-control": "no-store",
  "content-security-policy":
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; connect-src 'self'; img-src data:; font-src 'self'; frame-ancestors 'none'",
}

/**
 * Whether a request comes from the lab's own page. Pages on other sites can send requests here, even to a host name of
 * their own, but they cannot change these headers.
 */
function isOwn({ headers: { host, origin, ...rest } }: IncomingMessage, port: number): boolean {
  if (rest["sec-fetch-site"] === "cross-site" && rest["sec-fetch-mode"] !== "navigate") return false
  const hosts = ["127.0.0.1", "localhost"].map((name) => `${name}:${port}`)
  return hosts.includes(host ?? "") && (origin === undefined || hosts.some((each) => origin === `http://${each}`))
}

async function textOf(request: IncomingMessage): Promise<string> {
  const parts: Buffer[] = []
  for await (const part of request) parts.push(part as Buffer)
  return Buffer.concat(parts).toString()
}
