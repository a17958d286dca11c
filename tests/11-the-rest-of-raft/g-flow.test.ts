import { check, group, holds, same } from "#suite"
import { endOf } from "../raft/build.ts"
import { sizeOf } from "./claims.ts"
import { commandOf } from "./notation.ts"
import { project } from "./project.ts"
import { rowsWith, rowWith } from "./rows.ts"
import { schedules } from "./schedule.ts"
import { led } from "./starts.ts"

group("11g", "Pipelining", () => {
  rowsWith(["flow"])(`
    11g.1 [47] a batch of 64 Ki characters is sent immediately, even if the previous message has no reply yet
      log 1 2, flowing n2 n3 | propose 65536                    | sent n2 = 4
                             | propose 40000 then propose 40000 | sent n2 = 6

    11g.2 [47] 500 small entries are sent without waiting for a reply
      log 1 2, flowing n2 n3 | 500x propose | sent n2 = 503

    11g.3 [47] smaller batches are held back until a reply arrives
      log 1 2, flowing n2 n3 | 490x propose then propose 40000 | loaded n2 = 0
                             | success 3 then heartbeatTimeout | sent n2 >= 4

    11g.4 [47] each follower is treated separately: one is sent several messages while another waits
      log 1 2, flowing n2 | 5x propose 70000                                            | sent n2 = 8, loaded n3 <= 1
                          | success 3, from n3 then heartbeatTimeout then propose 70000 | sent n3 = 9

    11g.5 [47] a reply from an earlier term does not count
      log 1 2, flowing n2 n3 | deposed then lose then electionTimeout then voteGranted, from n2 n3 | leader
                             | success 3, from n3 then 5x propose 70000                            | loaded n2 <= 1
                             | success 3 then propose 70000                                        | sent n2 = 9

    11g.6 [48] after a refusal, the follower is sent one message at a time
      log 1 2, flowing n2 n3 | propose 70000                       |
                             | success false then 5x propose 70000 | loaded n2 <= 1
                             | propose 70000                       | sent n3 = 10

    11g.7 [48] after a successful reply, a follower is sent several messages at a time again
      log 1 2, flowing n2 n3 | propose 70000 then success false then heartbeatTimeout |
                             | success 3 then 4x propose 70000 then heartbeatTimeout  | loaded n2 >= 3, sent n2 = 8
  `)

  check("11g.15", [47], "a follower that is far behind is sent everything once a matching entry is found", () => {
    // Each term starts at a message boundary, assuming messages have 100 entries until the follower's log is known, and 500 after that.
    const terms = Array.from({ length: 1_300 }, (_, i) => (i < 204 ? 1 : i < 704 ? 2 : 3))
    rowWith(["flow", "backtracking"])(`
      log ${terms.join(" ")}, flowing n3 | success false, conflict 5/null then n2 has 4 then heartbeatTimeout | sent n2 >= 801`)
  })
})

group("11g", "Bounds", () => {
  rowsWith(["flow"])(`
    11g.8 [49] once maxInFlight characters are in flight, no more are sent
      log 1 2, flowing n2 n3 | 20x propose 100000 | characters n2 <= 1214112, characters n2 >= 883040

    11g.9 [49] many small entries are also limited by maxInFlight
      log 1 2, flowing n2 n3 | 700x propose 2000 | characters n2 <= 1179648, characters n2 >= 917504

    11g.10 [49] a follower that has reached the limit still receives heartbeats, but without entries
      log 1 2, flowing n2 n3 | 20x propose 100000  |
                             | heartbeatTimeout    | messages n2 >= 1, loaded n2 = 0
                             | 2x heartbeatTimeout | messages n2 >= 2, loaded n2 = 0

    11g.11 [49] a follower that has reached the limit does not slow down the others
      log 1 2, flowing n2 n3
        | 20x: propose 100000 then success all, from n3                                | commitIndex 23
        | propose 100000                                                               | sent n3 = 24, loaded n2 = 0
        | propose then heartbeatTimeout then success 24, from n3 then heartbeatTimeout | sent n3 = 25
        | 5x propose 100000                                                            | sent n3 = 30

    11g.17 [49] a server that is down is not sent the same entries with every heartbeat
      elected | 80x propose 30000     |
              | 100x heartbeatTimeout | messages n2 >= 100, characters n2 <= 2162688

    11g.12 [49] after an acknowledgement, more entries are sent
      log 1 2, flowing n2 n3 | 20x propose 100000                                 | sent n2 <= 15
                             | success 8                                          | sent n2 >= 17, sent n2 <= 20
                             | success 18 then success all then 8x propose 100000 | sent n2 = 31

    11g.13 [48 49] if a follower at the limit received none of the entries, its refusal makes the leader resend them
      leads 3 | cut n3                          |
              | 14x: propose 100000 then settle | commitIndex 15
              | heal then 20x beat              | all end 15, all commitIndex 15
  `)

  check("11g.18", [64], "every message fits in a frame, however long the entries are", () => {
    same(project.maxInFlight, 1_048_576, "maxInFlight")
    const cluster = led(["flow"])
    for (let i = 0; i < 130; i++) cluster.propose("n1", commandOf(100_000))
    for (let rounds = 0; rounds < 40; rounds++) {
      cluster.heartbeat("n1")
      const several = cluster.inFlight.filter(
        (message) => message.type === "AppendEntries" && message.entries.length > 1,
      )
      const longest = Math.max(0, ...several.map(sizeOf))
      const scenario = "130 entries of 100,000 characters; each follower sends one reply for everything it receives"
      holds(
        longest <= 4 * 1_048_576,
        scenario,
        "at most 4 Mi characters in a message with several entries",
        String(longest),
      )
      cluster.deliverWhere(({ type }) => type === "AppendEntries")
      const answers = cluster.inFlight
      cluster.inFlight = ["n2", "n3"].flatMap((id) => answers.findLast(({ from }) => from === id) ?? [])
      cluster.deliverWhere(({ type }) => type === "AppendEntriesResponse")
    }
    const ends = cluster.nodes.map(({ log }) => endOf(log))
    same(ends, [131, 131, 131], `${cluster.story()}\nthe ends of all logs`)
  })

  rowsWith(["flow", "snapshots"])(`
    11g.14 [47 49] pipelining works in a compacted log, even if entries in flight were removed
      log (5/2) 3 4, flowing n2 n3 | propose 70000 then success all, from n3 then compact 9                      | log (9/6)
                                   | 3x propose 70000                                                            | sent n3 = 12
      log (5/2) 3 4, flowing n2 n3 | propose 70000 then success all, from n3 then compact 9                      | log (9/6)
                                   | 3x propose 70000 then heartbeatTimeout then success 9 then heartbeatTimeout | sent n2 = 12
  `)

  schedules(`
    11g.16 [47 48] random schedules, together with backtracking and snapshots
      11700-11705 | voters 3, steps 150, chapters flow
      11706-11711 | voters 3, steps 150, chapters flow backtracking snapshots
  `)
})
