/** Provided: a console for one server. */
import {
  decodeMessage,
  encodeMessage,
  netCommands,
  startRaftNet,
  type NetCommands,
  type Packet,
  type RaftNet,
} from "#03-planning"
import { openTerminal, readCluster, readFlags, runProgram } from "./terminal.ts"

const usage = "npx workshop run 3 --id n1 [--cluster projects/03-planning/given/cluster.json]"

await runProgram(async () => {
  const { file, id } = readFlags(usage)
  const cluster = readCluster(file, id)

  const { note, run } = openTerminal(`${id}> `)
  let network: NetCommands | undefined = undefined // set once `net` has started; a Ping may arrive before that
  const net: RaftNet<Packet> = await startRaftNet<Packet>({
    cluster,
    id,
    codec: { encode: encodeMessage, decode: decodeMessage },
    onMessage: (packet) => {
      if (packet.type === "Ping" || packet.type === "Pong") network?.onPing(packet)
      else note(`${packet.type} from ${packet.from}: this server does not run Raft yet`)
    },
    log: note,
  })
  network = netCommands({ id, net })

  await run(network.commands)
  await net.close()
})
