/** A cluster of three etcd servers with their default settings, as a store to compare ours with. */
import { spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { connect, type IncomingHttpHeaders } from "node:http2"
import { join } from "node:path"
import { makeTempFolder } from "#host/temp-folders"
import type { After } from "../../../lib/clean-up.ts"
import { freePorts, serverNames } from "../../../raft/cluster/local-cluster.ts"
import { pollUntil } from "../../../raft/cluster/violation.ts"
import type { Connection, Store } from "./store.ts"

const urlOf = (port: number): string => `http://127.0.0.1:${port}`

/** @returns `undefined` if etcd is not installed */
export async function startEtcd(after: After): Promise<Store | undefined> {
  const { status, stdout } = spawnSync("etcd", ["--version"], { encoding: "utf8" })
  if (status !== 0) return undefined

  const folder = makeTempFolder("etcd")
  const members = await Promise.all(serverNames(3).map(async (id) => ({ id, ...(await freePorts()) })))

  const pids = members.flatMap(({ id, client, raft }) => {
    const options = {
      name: id,
      "data-dir": join(folder, id),
      "listen-client-urls": urlOf(client),
      "advertise-client-urls": urlOf(client),
      "listen-peer-urls": urlOf(raft),
      "initial-advertise-peer-urls": urlOf(raft),
      "initial-cluster": members.map((member) => `${member.id}=${urlOf(member.raft)}`).join(),
    }
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`)

    const server = spawn("etcd", args, { stdio: "ignore" })
    const exited = once(server, "exit")
    after(async () => {
      server.kill("SIGKILL")
      await exited
    })
    return server.pid ?? []
  })

  async function findLeader(): Promise<string | undefined> {
    const urls = members.map(({ client }) => urlOf(client))
    const leads = await Promise.all(urls.map(isLeader))
    return urls.find((_, i) => leads[i])
  }

  return {
    name: `etcd ${/\d[\d.]+/.exec(stdout)?.[0] ?? ""}`,
    pids,
    async connect(count) {
      const url = await pollUntil("etcd to elect a leader", findLeader)
      return Array.from({ length: count }, () => connectTo(url))
    },
  }
}

async function isLeader(url: string): Promise<boolean> {
  try {
    const response = await fetch(`${url}/metrics`, { signal: AbortSignal.timeout(2_000) })
    return /^etcd_server_is_leader 1$/m.test(await response.text())
  } catch {
    return false // it is still starting
  }
}

/**
 * Speaks gRPC, which is etcd's own protocol. Its JSON gateway would cost the servers more, and a gRPC library would
 * take more of the cores that the client shares with them.
 */
function connectTo(url: string): Connection {
  const session = connect(url).on("error", () => undefined) // each request reports it

  function call(method: string, ...fields: readonly string[]): Promise<void> {
    const headers = { ":method": "POST", ":path": `/etcdserverpb.KV/${method}`, "content-type": "application/grpc" }
    const stream = session.request({ ...headers, te: "trailers" })
    stream.end(encodeRequest(fields))

    return new Promise((resolve, reject) => {
      let status: IncomingHttpHeaders[string]
      stream.on("trailers", (trailers: IncomingHttpHeaders) => (status = trailers["grpc-status"]))
      stream.on("close", () => (status === "0" ? resolve() : reject(new Error(`${method} has failed`))))
      stream.on("error", reject).resume()
    })
  }

  return {
    write: (key, value) => call("Put", key, value),
    read: (key) => call("Range", key), // linearizable by default
    close: () => session.destroy(),
  }
}

/** Encodes the fields 1, 2 and so on of a protocol buffer, in a gRPC frame. Each is ASCII, and below 128 bytes. */
function encodeRequest(fields: readonly string[]): Buffer {
  const lengthDelimited = 2
  const encoded = fields.map((text, i) => String.fromCharCode(((i + 1) << 3) | lengthDelimited, text.length) + text)
  const message = Buffer.from(encoded.join(""), "latin1")

  const header = Buffer.alloc(5) // whether the message is compressed, and its length
  header.writeUInt32BE(message.length, 1)
  return Buffer.concat([header, message])
}
