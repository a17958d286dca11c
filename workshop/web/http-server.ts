/** The small HTTP server behind all local pages: the book, the lab, the game and the practice exam. */
import { once } from "node:events"
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http"
import { isIP, isIPv6, type AddressInfo } from "node:net"
import { basename, extname } from "node:path/posix"
import { unescape } from "node:querystring"
import type { After } from "../lib/clean-up.ts"
import { isFree } from "../lib/ports.ts"
import { UsageError } from "../lib/usage-error.ts"
import { messageOf } from "../lib/text/style.ts"
import type { Files } from "../lib/files.ts"
import { readLimitedText } from "../lib/limited-text.ts"

/** Where a page is served. */
export interface ListenOptions {
  /** Default: `preferredPort`, or any free port if that is in use. */
  readonly port?: number | undefined
  /** The address to listen on. Default: 127.0.0.1, which only this machine can reach. */
  readonly listen?: string | undefined
  /** Names under which a browser may reach the page, besides those for this machine. A forwarded port may have one. */
  readonly allowHost?: readonly string[] | undefined
}

export type FindFile = (path: string) => Promise<string | Uint8Array | undefined>

export interface ServeOptions {
  /**
   * The files to serve, by path. A request's path is only looked up here, and never opened on the disk, so it cannot
   * lead to any other file.
   */
  readonly files: Files
  /** Called for a path that `files` does not have. */
  readonly find?: FindFile | undefined
  /** Renders `index.html` from the URL's query, for a page that has no script. */
  readonly render?: (query: URLSearchParams) => string
  /** Handles POST requests from the page. If it throws, the page shows the error message. */
  readonly handle?: (request: unknown) => Promise<unknown>
  readonly listenOptions: ListenOptions
  readonly preferredPort?: number
}

/** The file that is sent in place of one that does not exist. Static hosts use the same name. */
export const missingPagePath = "404.html"

const contentTypes: Readonly<Record<string, string>> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".json": "application/json",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".wasm": "application/wasm",
  ".woff2": "font/woff2",
}

interface PageServer {
  readonly address: string
  /** Sends an event to all open pages. */
  readonly broadcast: (line: string) => void
}

/** Serves a page's files, its requests at `api` beside it, and a stream of server-sent events at `events`. */
export async function serve(after: After, options: ServeOptions): Promise<PageServer> {
  const { listenOptions, preferredPort = 8020 } = options
  const eventStreams = new Set<ServerResponse>()

  const server = createServer((request, response) => {
    respond(request, response, options, eventStreams).catch((error: unknown) => {
      writeHead(response, 400).end(messageOf(error))
    })
  })
  after(() => {
    server.close().closeAllConnections()
  })

  return {
    address: await listenAt(server, listenOptions, preferredPort),
    broadcast: (line) => {
      for (const stream of eventStreams) stream.write(`data: ${line}\n\n`)
    },
  }
}

async function respond(
  request: IncomingMessage,
  response: ServerResponse,
  { files, find, render, handle, listenOptions }: ServeOptions,
  eventStreams: Set<ServerResponse>,
): Promise<void> {
  const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost")
  const path = unescape(pathname).replace(/\/$/, "/index.html").slice(1)

  const { allowHost = [] } = listenOptions
  const allowedHosts = [...allowHost, ...codespaceHosts(request.socket.localPort)]
  const refusal = refusalOf(request, allowedHosts)

  if (refusal !== undefined) {
    writeHead(response, 403).end(refusal)
  } else if (handle && request.method === "POST" && basename(path) === "api") {
    const result = await handle(JSON.parse(await readLimitedText(request, "the request")))
    writeHead(response, 200, "application/json").end(JSON.stringify(result))
  } else if (basename(path) === "events") {
    writeHead(response, 200, "text/event-stream").write(":\n\n") // an empty comment, which flushes the headers
    eventStreams.add(response)
    response.on("close", () => eventStreams.delete(response))
  } else {
    const lookUp = async (name: string) => files.get(name) ?? (await find?.(name))
    const file = render && path === "index.html" ? render(searchParams) : await lookUp(path)

    if (file === undefined) writeHead(response, 404, "text/html").end((await lookUp(missingPagePath)) ?? "not found")
    else writeHead(response, 200, contentTypes[extname(path)]).end(file)
  }
}

export async function requireFreePort(port: number | undefined): Promise<void> {
  if (port !== undefined && !(await isFree(port))) {
    throw new UsageError(`--port ${port}: port not available; choose another or omit --port`)
  }
}

const anyFreePort = 0

/** @returns the address for a browser */
async function listenAt(
  server: Server,
  { port, listen = "127.0.0.1" }: ListenOptions,
  preferredPort: number,
): Promise<string> {
  await requireFreePort(port)
  port ??= (await isFree(preferredPort)) ? preferredPort : anyFreePort

  server.listen(port, listen)
  await once(server, "listening").catch((error: unknown) => {
    throw new UsageError(
      `--listen ${listen}: expected an address of this machine, such as 0.0.0.0 (${messageOf(error)})`,
    )
  })

  const bound = server.address() as AddressInfo
  return `http://${formatHost(listen)}:${bound.port}/`
}

/** The host part of a URL that reaches a server listening on this address. */
function formatHost(address: string): string {
  const isAllInterfaces = address === "0.0.0.0" || address === "::"
  if (isAllInterfaces) return "127.0.0.1"
  return isIPv6(address) ? `[${address}]` : address
}

const writeHead = (response: ServerResponse, status: number, type = "text/plain"): ServerResponse =>
  response.writeHead(status, {
    "content-type": type === "application/wasm" ? type : `${type}; charset=utf-8`, // WebAssembly allows no charset
    "cache-control": "no-store",
    "cross-origin-resource-policy": "same-origin", // a browser sends no `sec-fetch-site` to an address like 0.0.0.0
    "content-security-policy": "frame-ancestors 'self'", // the lab's index.html has further restrictions
  })

/**
 * Returns the reason to refuse a request, unless it comes from one of this server's pages. Pages on other sites can
 * send requests to this server, even using their own host name, but they cannot forge these headers. Any port is
 * accepted, since forwarding may change it.
 */
function refusalOf({ headers }: IncomingMessage, allowed: readonly string[]): string | undefined {
  const { host = "", origin = `http://${host}` } = headers
  const allowedNames = allowed.map(hostnameOf)

  // Unknown host names are refused to prevent DNS rebinding, in which another site points its own name at this machine.
  // A numeric address cannot be abused in that way.
  const name = hostnameOf(host)
  const withoutBrackets = name.replace(/^\[|\]$/g, "")
  const isNumeric = isIP(withoutBrackets) !== 0
  if (name !== "localhost" && !isNumeric && !allowedNames.includes(name)) {
    return `This page is not served as ${name}. If you forward its port there, run the command again with --allow-host ${name}`
  }

  const isCrossSite = headers["sec-fetch-site"] === "cross-site" && headers["sec-fetch-mode"] !== "navigate"
  const originHost = origin.replace(/^https?:\/\//, "")
  const isOriginAllowed = originHost === host || allowedNames.includes(hostnameOf(origin))
  if (isOriginAllowed && !isCrossSite) return undefined

  return `Only this server's own page may send requests. If ${origin} is that page, run the command again with --allow-host ${hostnameOf(origin)}`
}

/** The host name in `example.org`, `example.org:8020` or `https://example.org/`. */
function hostnameOf(address: string): string {
  const url = address.includes("://") ? address : `http://${address}`
  return URL.canParse(url) ? new URL(url).hostname : address
}

/** The name under which GitHub Codespaces forwards a port, if this is a codespace. */
function codespaceHosts(port = 0): readonly string[] {
  const { CODESPACE_NAME: name, GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN: domain } = process.env
  return name === undefined || domain === undefined ? [] : [`${name}-${port}.${domain}`]
}
