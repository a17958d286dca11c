/** Maps renamed suite files and exports to their new names. Instructors' checks may still import the old names. */
const newNames: Readonly<Record<string, string>> = {
  "workshop/suite/index.ts countDials": "countConnections",
  "workshop/suite/index.ts retell": "rethrow",
  "tests/01-kv-server/project.ts told": "format",
  "tests/02-traffic-light/project.ts told": "describe",
  "tests/02-traffic-light/project.ts toldLights": "formatLights",
  "tests/03-planning/wire.ts Ear": "FrameReceiver",
  "tests/03-planning/wire.ts Mouth": "RawSender",
  "tests/04-the-log/logs.ts told": "formatLog",
  "tests/04-the-log/logs.ts toldCall": "formatCall",
  "tests/05-log-replication/project.ts bringLevel": "makeLogsEqual",
  "tests/08-testing/model.ts": "tests/raft/reference.ts",
  "tests/08-testing/laws.ts figure3": "figure3 of tests/raft/reference.ts",
  "tests/08-testing/project.ts breaks": "says",
  "tests/08-testing/project.ts keeps": "says",
  "tests/08-testing/project.ts mentions": "says",
  "tests/08-testing/project.ts lent": "revocable",
  "tests/08-testing/scores.ts Specimen": "MutantRaft",
  "tests/08-testing/toys.ts balls": "relays",
  "tests/08-testing/toys.ts crowns": "roleTogglers",
  "tests/08-testing/toys.ts diaries": "timeoutLoggers",
  "tests/08-testing/toys.ts heralds": "voteAnnouncers",
  "tests/08-testing/toys.ts nonsense": "randomProtocol",
  "tests/08-testing/toys.ts notebooks": "commandLoggers",
  "tests/08-testing/toys.ts rallies": "pingPong",
  "tests/09-simulation/chances.ts portions": "requireFrequencies",
  "tests/09-simulation/runs.ts steps": "linesOf",
  "tests/09-simulation/toys.ts notary": "instantApplier",
  "tests/11-the-rest-of-raft/full-cluster.ts sentBy": "sent of tests/raft/build.ts",
  "tests/11-the-rest-of-raft/full-cluster.ts toDone": "toHistoryEffects",
  "tests/11-the-rest-of-raft/starts.ts alone": "startOf",
  "tests/raft/build.ts entryIn": "entryAt of tests/raft/reference.ts",
  "tests/raft/stepped-cluster.ts sameLogs": "hasEqualLogs, a method of Cluster",
  "tests/raft/schedule.ts enthrone": "makeLeader",
  "tests/raft/two-logs.ts encounters": "logPairs",
  "tests/raft/two-logs.ts tellLogs": "formatLogs",
  "tests/raft/words.ts": "tests/raft/format.ts",
  "tests/raft/format.ts scene": "formatStep",
  "tests/raft/format.ts tellEvent": "formatEvent",
  "tests/raft/format.ts tellLog": "formatLog",
  "tests/raft/format.ts tellMessage": "formatMessage",
  "tests/raft/format.ts tellNode": "formatNode",
}

/** Adds the new name to a bundler error about an unresolved import. Other errors are returned unchanged. */
export function withNewName(error: string): string {
  const [, file, name] = /(?:resolve|export in) "(?:\.\/)?([^"]+)"(?: for import "(\w+)")?/.exec(error) ?? []
  const newName = newNames[[file, name].filter((part) => part !== undefined).join(" ")]
  return newName === undefined ? error : `${error}; the new name is ${newName}`
}
