import { check, group, holds, same, show } from "#suite"
import type { Raft } from "../../projects/08-testing/contract.ts"
import type { FaultPlan } from "../../projects/09-simulation/contract.ts"
import { server } from "../raft/build.ts"
import { runRows } from "./run-rows.ts"
import { always, between, crash, linesOf, pause, run, times, type Run } from "./runs.ts"
import { counter, gossip, note, recording, stepsOf, toy, type Seen } from "./toys.ts"

const beats = "heartbeatTimeout"
const notes = "RequestVoteResponse"

group("9e", "The run", () => {
  runRows(`
    9e.15 [30 33] a server does nothing while it is down; both timers start when it restarts
      counter | heartbeat 100, election 130, crash n1 250-550, duration 890
        | n1 heartbeatTimeout 100 200 650 750 850, n1 electionTimeout 130 680 810, n2 heartbeatTimeout 100 200 .. 800
  `)

  check("9e.16", [33], "after a crash, a server has the state that `restart` returns", () => {
    const seen: Seen[] = []
    const initialNode: Raft["initialNode"] = (id, voters) => server(id, { voters, nextIndex: { marker: 13 } })
    const changing = toy(({ log, currentTerm }) => ({
      save: true,
      set: {
        votedFor: "n2",
        log: { ...log, entries: [...log.entries, { term: currentTerm + 1, command: "x" }] },
        role: "leader",
        leader: "n1",
        commitIndex: 1,
        lastApplied: 1,
        votesGranted: ["n1"],
        matchIndex: { n2: 1 },
      },
    }))
    const node = recording({ ...changing, initialNode }, seen)
    const timers = { heartbeat: 100 }
    run({ node, servers: 1, duration: 500, timers, faults: [crash("n1", 250, 50)] })
    const log = { base: { index: 0, term: 0 }, entries: [1, 2].map((term) => ({ term, command: "x" })) }
    const persistent = { voters: ["n1"], currentTerm: 2, votedFor: "n2", log, nextIndex: { marker: 13 } }
    const scenario = "n1 changes all of its state at 100 and 200, and crashes at 250: the state passed to its next step"
    const got = seen[2]?.before ?? server("n1")
    same(got, server("n1", persistent), scenario)
    same(
      [stepsOf(got), Object.keys(got.matchIndex).length],
      [0, 0],
      `${scenario}: its step count, and the number of servers in matchIndex`,
    )
  })

  check("9e.17", [32, 33], "a crash loses the step being saved, its messages, and the queue", () => {
    const seen: Seen[] = []
    const node = toy((self, { type }) => {
      if (self.id === "n1") return { send: type === beats ? [note("n1", "n2", stepsOf(self))] : [] }
      return {
        save: self.id === "n2" && type === notes,
        send: self.id === "n2" && type === notes ? [note("n2", "n3", 7)] : [],
      }
    })
    const faults = [crash("n2", 340, 30)]
    const timers = { heartbeat: 100 }
    const scenario =
      "notes from n1 reach n2 at 105, 205, …; n2 takes 250 ms to save each, then tells n3; n2 is down from 340 to 370"
    const result = run({ node: recording(node, seen), timers, disk: always(250), faults, duration: 900 })
    // The first save would end at 355, but the server crashes. The next one lasts from 405 to 655.
    same(times(result, "n2", notes), [655], `${scenario}: when n2 finishes saving a note`)
    same(times(result, "n3", notes), [660], `${scenario}: when n3 hears from n2`)
    const own = seen.filter(({ before, event }) => before.id === "n2" && event.type === notes)
    const numbers = own.flatMap(({ event }) => ("from" in event ? [event.term] : []))
    same(numbers, [0, 3, 4], `${scenario}: which notes n2 handles, counting from 0`)
    same(own[0]?.before.currentTerm, 0, `${scenario}: n2's term before the first step`)
    same(own[1]?.before.currentTerm, 0, `${scenario}: n2's term after the crash, which interrupted the save of term 1`)
    same(own.length, 3, `${scenario}: n2's steps for notes (at 105, at 405, and at 655 for the note from 505)`)
  })

  runRows(`
    9e.18 [31 33] a server that is down misses messages; those it sent earlier still arrive
      sender | heartbeat 100, latency 30, crash n2 220-340, duration 580
        | n2 RequestVoteResponse 130 430 530, missed 230=down 330=down
      sender | heartbeat 100, latency 30, crash n1 210-225, duration 400 | n2 RequestVoteResponse 130 230 355
      sender | heartbeat 100, latency 30, crash n2 210-220, duration 290 | n2 RequestVoteResponse 130 230
  `)

  check("9e.19", [34], "events that arrive during a pause are queued and handled in order afterwards", () => {
    const seen: Seen[] = []
    const node = toy(({ id }, { type }) =>
      id === "n2" || type !== beats ? undefined : { send: [1, 2].map((n) => note(id, "n2", n)) },
    )
    const network = { latency: always(5), links: { "n3>n2": { latency: always(12) } } }
    const timers = { heartbeat: 100 }
    const faults = [pause("n2", 102, 300)]
    const result = run({ node: recording(node, seen), timers, network, faults, duration: 450 })
    const scenario =
      "notes reach n2 from n1 at 105, 205 and 305, from n3 at 112, 212 and 312; n2 pauses from 102 to 402"
    same(
      times(result, "n2", notes).slice(0, 12),
      Array.from({ length: 12 }, () => 402),
      `${scenario}: when they are handled`,
    )
    const order = seen.flatMap(({ before, event }) =>
      before.id === "n2" && "from" in event ? [`${event.from}: ${event.term}`] : [],
    )
    const round = ["n1: 1", "n1: 2", "n3: 1", "n3: 2"]
    same(order.slice(0, 12), [...round, ...round, ...round], `${scenario}: their order`)
    same(linesOf(result.events, "missed"), [], `${scenario}: which messages are missed`)
    same(times(result, "n1", beats), [100, 200, 300, 400], `${scenario}: n1's heartbeats`)
  })

  runRows(`
    9e.20 [34] a save that would finish during a pause finishes when the pause ends
      saving-sender | servers 2, heartbeat 100, disk 50, pause n1 120-300, duration 310
        | n1 heartbeatTimeout 300, n2 RequestVoteResponse 305
      saving-sender | servers 2, heartbeat 100, disk 50, pause n1 149-151, duration 160
        | n1 heartbeatTimeout 151, n2 RequestVoteResponse 156

    9e.21 [34] after a pause, each queued event is handled once the previous one is saved
      sender-to-saver | heartbeat 50, disk 30, pause n2 150-350, duration 460 | n2 RequestVoteResponse 85 135 380 410 440

    9e.22 [35 38] each save that starts while the disk is slow takes \`extra\` longer
      saving | heartbeat 200, disk 10, slowDisk n1 100 300-605, duration 1150
        | n1 steps 210 510 710 810 1010, n2 steps 210 410 .. 1010
      saving  | heartbeat 200, slowDisk n1 30 300-800.5, slowDisk n1 60 500-750, duration 1150 | n1 steps 200 430 690 830 1000
      saving  | heartbeat 200, slowDisk n1 50 300-900, slowDisk n1 50 500-700, duration 1150 | n1 steps 200 450 700 850 1000
      counter | heartbeat 200, slowDisk n1 100 300-900, duration 1150                          | n1 steps 200 400 .. 1000

    9e.23 [36 38] timers that start while the clock is drifting take 1 / rate times as long
      counter | heartbeat 100, election 120, drift n1 2 150-440, duration 795
        | n1 heartbeatTimeout 100 200 250 300 350 400 450 550 650 750, n2 heartbeatTimeout 100 200 .. 700
      "       | "                                                                     | n1 electionTimeout 120 240 300 360 420 480 600 720
      counter | heartbeat 100, drift n1 0.5 150-440, duration 795                     | n1 steps 100 200 400 600 700
      counter | heartbeat 100, drift n1 2 150-550, drift n1 2.5 190-290, duration 420 | n1 steps 100 200 220 240 260 280 300 350 400
      counter | heartbeat 100, drift n1 2 150-550, drift n1 2 190-290, duration 420 | n1 steps 100 200 225 250 275 300 350 400

    9e.24 [37] a partition blocks only the messages that cross it, in either direction
      gossip | servers 4, heartbeat 100, partition n1 n3 250-450, duration 590
        | silentAt 205, silentAt 305 n1>n2 n1>n4 n2>n1 n2>n3 n3>n2 n3>n4 n4>n1 n4>n3
      " | " | silentAt 405 n1>n2 n1>n4 n2>n1 n2>n3 n3>n2 n3>n4 n4>n1 n4>n3, silentAt 505

    9e.25 [37 38] a one-way cut leaves the other direction open, and cuts stack
      gossip | servers 4, heartbeat 100, oneWay n1>n2+n4 250-550, partition n1 350-450, duration 690
        | silentAt 305 n1>n2 n1>n4, silentAt 405 n1>n2 n1>n3 n1>n4 n2>n1 n3>n1 n4>n1, silentAt 505 n1>n2 n1>n4, silentAt 605

    9e.26 [31 37] a cut stops a message only if it is active when the message is sent or would arrive
      sender-to-saver | heartbeat 100, latency 30, partition n1 90-110, duration 190  | n2 RequestVoteResponse none, missed none
      sender-to-saver | heartbeat 100, latency 30, partition n1 110-190, duration 190 | n2 RequestVoteResponse none, missed 130=cut
      sender-to-saver | heartbeat 100, latency 30, partition n1 110-120, duration 190 | n2 RequestVoteResponse 130, missed none

    9e.27 [38] a server is down or paused until the last of its overlapping faults has ended
      counter | heartbeat 100, crash n1 250-550, crash n1 400-750, duration 990 | n1 steps 100 200 850 950
      counter | heartbeat 100, crash n1 250-750, crash n1 400-450, duration 990 | n1 steps 100 200 850 950
      counter | heartbeat 100, pause n1 250-550, pause n1 400-750, duration 990 | n1 steps 100 200 750 850 950
      counter | heartbeat 100, crash n1 250-350, pause n1 220-620, duration 990 | n1 steps 100 200 620 720 820 920
      counter | heartbeat 100, crash n1 250-650, pause n1 220-320, duration 990 | n1 steps 100 200 750 850 950

    9e.53 [34 38] a save waits until the last of several pauses has ended
      saving-sender | servers 2, heartbeat 100, disk 50, pause n1 120-300, pause n1 200-400, duration 410
        | n1 heartbeatTimeout 400, n2 RequestVoteResponse 405
      saving-sender | servers 2, heartbeat 100, disk 50, pause n1 120-400, pause n1 160-200, duration 410
        | n1 heartbeatTimeout 400, n2 RequestVoteResponse 405

    9e.54 [33 34] a save that was due during a pause is lost if the server crashes before the pause ends
      saving-sender | servers 2, heartbeat 100, disk 50, pause n1 120-320, crash n1 180-280, duration 440
        | n1 heartbeatTimeout 430, n2 RequestVoteResponse 435
  `)

  check("9e.28", [39], "faults given as a list happen exactly as listed", () => {
    const faults = [pause("n2", 300, 100), crash("n1", 100, 350), crash("n3", 120, 800)]
    const { events } = run({ node: counter, faults })
    const label = linesOf(events, "fault").map(({ at, begins, fault }) => [at, begins, fault])
    const [second, first, third] = faults
    const expected = [
      [100, true, first],
      [120, true, third],
      [300, true, second],
      [400, false, second],
      [450, false, first],
      [920, false, third],
    ]
    same(label, expected, "n1 crashes at 100 for 350, n3 at 120 for 800, n2 pauses at 300 for 100: faults in the trace")
  })

  check("9e.29", [39], "a plan's faults depend only on the seed, the servers and the plan", () => {
    const perMinute = { partition: 20, oneWay: 20, pause: 20, crash: 20, slowDisk: 20, drift: 20 }
    const plan: FaultPlan = { from: 2_000, until: 20_000, perMinute, lasting: between(100, 900) }
    const options = { node: counter, faults: plan, duration: 21_000 }
    const drawn = (result: Run) => linesOf(result.events, "fault").filter(({ begins }) => begins)
    const some = drawn(run(options))
    const scenario = "20 faults of each kind a minute, from 2,000 to 20,000 ms: "
    holds(some.length > 10 && some.length < 80, `${scenario}how many start`, "about 36", String(some.length))
    same(new Set(some.map(({ fault }) => fault.kind)).size, 6, `${scenario}how many kinds there are (seed 1)`)
    for (const { at, fault } of some) {
      const isWithin = fault.at === at && at >= 2_000 && at + fault.for <= 20_000.001
      holds(isWithin, `${scenario}when one starts`, "on schedule, within the plan", `at ${at}: ${show(fault)}`)
    }
    const other = run({
      ...options,
      node: gossip,
      timers: { heartbeat: 1_300 },
      network: { loss: 0.3 },
      disk: between(0, 9),
      workload: { clients: 1 },
    })
    same(drawn(other), some, `${scenario}the faults with a different protocol, timers, network, disk and clients`)
    const seed2 = drawn(run({ ...options, seed: 2 }))
    holds(show(seed2) !== show(some), `${scenario}a different seed`, "different faults", "the same")
  })
})
