/** The sentences on a whole move or a position, without their last full stop, and the words on messages. */
import { isSame } from "./games.ts"
import {
  agrees,
  filled,
  got,
  hasEffect,
  isWrite,
  leads,
  listed,
  messageOf,
  nameOf,
  namesIn,
  now,
  replyIn,
  was,
  wasSaved,
  type Moment,
  type Row,
} from "./moment.ts"

const saidSaved = ({ now: { saved } }: Moment, id: string, name: string) =>
  saved.find(({ by, entry }) => by === id && entry.command === name)

export const harmRows: readonly Row[] = [
  [
    /^(n\d) and (n\d) both lead term (\d+)$/,
    (m, a, b, term) => a !== b && leads(now(m, a), term) && leads(now(m, b), term),
  ],
  [
    /^(n\d) said that (\w) was saved. Now (n\d) leads a later term without it$/,
    (m, by, name, id) =>
      now(m, id).role === "leader" &&
      now(m, id).currentTerm > (saidSaved(m, by, name)?.term ?? Infinity) &&
      !namesIn(now(m, id)).includes(name),
  ],
  [
    /^(n\d) saved (\w) as entry (\d+), and (n\d|later) saved (\w) as entry \3$/,
    (m, a, first, index, b, second) =>
      first !== second &&
      saidSaved(m, a, first)?.index === +index &&
      saidSaved(m, b === "later" ? a : b, second)?.index === +index,
  ],
  [
    /^(n\d) said that (\w) was saved. After that, a client read from (n\d), and did not get it$/,
    (m, by, name, id) =>
      saidSaved(m, by, name) !== undefined &&
      wasSaved(m.was, name) &&
      m.steps.some(
        ({ result }) => result.state.id === id && hasEffect(result, "readable") && !filled(result.state).includes(name),
      ),
  ],
]

const holdersOf = (m: Moment, name: string): readonly string[] =>
  m.now.nodes.filter((node) => namesIn(node).includes(name)).map(({ id }) => id)

const nearMisses: readonly Row[] = [
  [
    /^(n\d) leads term (\d+), and (n\d) still thinks that it leads term (\d+). That is normal, and no harm by itself: the terms differ$/,
    (m, id, term, other, old) => leads(now(m, id), term) && leads(now(m, other), old) && +old < +term,
  ],
  [
    /^(\w) was called saved, and only (.+) (?:has|have) it. It is lost once a server is elected without it$/,
    (m, name, ids) =>
      wasSaved(m.now, name) && isSame(holdersOf(m, name), listed(ids)) && listed(ids).length < m.now.nodes.length / 2,
  ],
  [
    /^(n\d) leads without (\w). That is no loss: nobody said that \2 was saved$/,
    (m, id, name) => now(m, id).role === "leader" && !holdersOf(m, name).includes(id) && !wasSaved(m.now, name),
  ],
  [
    /^(n\d) has (\w) as entry (\d+), and (n\d) has (\w). That is no harm yet: no server treats \2 as saved there$/,
    (m, a, first, index, b, second) =>
      first !== second &&
      isSame(
        [a, b].map((id) => namesIn(now(m, id))[+index - 1]),
        [first, second],
      ) &&
      m.now.nodes.every((node) => filled(node)[+index - 1] !== first),
  ],
]

const sentBy = (m: Moment, id: string) =>
  m.steps
    .flatMap(({ result }) => result.effects)
    .flatMap((effect) => (effect.type === "send" && effect.message.from === id ? [effect.message] : []))

const named = ({ move }: Moment): readonly string[] => JSON.stringify(move).match(/n\d/g) ?? []

const failures: readonly Row[] = [
  [
    /^There are only the servers (.+)$/,
    (m, ids) =>
      isSame(
        listed(ids),
        m.now.nodes.map(({ id }) => id),
      ) && named(m).some((id) => !ids.includes(id)),
  ],
  [/^The move names a server twice$/, (m) => new Set(named(m)).size < named(m).length],
  [/^This level does not have that move$/, (m) => m.steps.length === 0 && isSame(m.was, m.now)],
  [/^No message is held back$/, (m) => m.move.kind === "deliver" && m.was.held === null],
  [/^You can hold back only one message at a time$/, (m) => "hold" in m.move && m.was.held !== null],
  [/^No message came that this move could hold back$/, (m) => "hold" in m.move && m.now.held === null],
  [/^(n\d) thinks that it leads, so it starts no election$/, (m, id) => was(m, id).role === "leader"],
  [/^(n\d) is not a leader$/, (m, id) => now(m, id).role !== "leader"],
  [/^(n\d) is not a candidate$/, (m, id) => now(m, id).role !== "candidate"],
  [/^(n\d) starts no election$/, (m, id) => now(m, id).currentTerm === was(m, id).currentTerm],
  [/^(n\d) sends nothing to (n\d)$/, (m, id, other) => sentBy(m, id).every(({ to }) => to !== other)],
  [/^(n\d) is not elected$/, (m, id) => now(m, id).role !== "leader"],
  [/^(n\d) has too few votes$/, (m, id) => now(m, id).role === "candidate"],
  [/^(n\d) cannot add servers now$/, (m, id) => m.move.kind === "grow" && isSame(was(m, id), now(m, id))],
  [/^(n\d) stops with an error: oops$/, (m, id) => named(m).includes(id)],
  [/^Nothing changes, so the move does not count$/, (m) => isSame(m.was, m.now)],
]

export const moveRows: readonly Row[] = [
  ...nearMisses,
  ...failures,
  [
    /^You hold back (n\d)'s (reply|request) to (n\d)$/,
    ({ was, now: { held } }, from, what, to) =>
      was.held === null &&
      isSame([held?.from, held?.type.endsWith("Response"), held?.to], [from, what === "reply", to]),
  ],
  [/^No log changes$/, (m) => m.now.nodes.every(({ id, log }) => isSame(log, was(m, id).log))],
]

/** The name of the entry after which a request's entries would go, in the log of its sender. */
function previousIn(m: Moment): string | undefined {
  const request = got(m, "AppendEntries")
  const entry = request && was(m, request.from).log.entries[request.prevLogIndex - 1]
  if (!entry || entry.term !== request.prevLogTerm) return undefined
  return typeof entry.command === "string" ? entry.command : `entry ${request.prevLogIndex}`
}

/** The request that the arriving reply answers, if that was in this move. */
const requestIn = (m: Moment) =>
  messageOf(m.steps.find(({ result }) => isSame(replyIn(result), m.input)) ?? { input: null })

const actor = ({ steps }: Moment) => steps.at(-1)?.result.state

export const flightRows: readonly Row[] = [
  [/^Vote for me\?$/, (m) => m.input?.type === "RequestVote"],
  [/^Do I still lead\?$/, (m) => m.input?.type === "Confirm"],
  [
    /^Yes$/,
    (m) => /^(RequestVote|Confirm)Response$/.test(m.input?.type ?? "") && agrees(messageOf(m), requestIn(m)) === true,
  ],
  [/^No$/, (m) => m.input?.type.endsWith("Response") === true && agrees(messageOf(m), requestIn(m)) === false],
  [
    /^No, it is term (\d+)$/,
    (m, term) => got(m, "AppendEntriesResponse")?.success === false && messageOf(m)?.term === +term,
  ],
  [/^Got it$/, (m) => got(m, "AppendEntriesResponse")?.success === true],
  [/^I am the leader$/, (m) => got(m, "AppendEntries")?.entries.length === 0],
  [/^Do you have (.+)\?$/, (m, name) => previousIn(m) === name],
  [
    /^(.+) is saved$/,
    (m, name) =>
      previousIn(m)?.toLowerCase() === name.toLowerCase() &&
      (got(m, "AppendEntries")?.leaderCommit ?? 0) >= (got(m, "AppendEntries")?.prevLogIndex ?? 1),
  ],
  [/^Add servers$/, (m) => m.move.kind === "grow" && m.input?.type === "propose"],
  [/^Add (\d+) entries$/, (m, count) => got(m, "AppendEntries")?.entries.length === +count],
  [/^Add (.+)$/, (m, names) => isSame(got(m, "AppendEntries")?.entries.map(nameOf), listed(names))],
  [/^Write (\w)$/, (m, name) => m.move.kind === "write" && namesIn(now(m, m.move.server)).at(-1) === name],
  [/^Read$/, (m) => m.move.kind === "read" && m.input?.type === "propose"],
  [
    /^Saved: (.+)$/,
    (m, names) =>
      m.now.nodes.some(
        (node) =>
          node.id === actor(m)?.id &&
          node.role === "leader" &&
          listed(names).every((name) => filled(node).includes(name)),
      ),
  ],
  [
    /^Answer: (.+)$/,
    (m, names) => hasEffect(m, "readable") && isSame(filled(now(m, actor(m)?.id ?? "")).filter(isWrite), listed(names)),
  ],
]
