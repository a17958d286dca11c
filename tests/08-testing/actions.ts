import type { Message } from "../../projects/03-planning/contract.ts"
import type { Action, Schedule } from "../../projects/08-testing/contract.ts"
import { natural, unreadable } from "../raft/notation.ts"
import { requestVote, vote } from "../raft/build.ts"

/** Parses schedules from text. */

const messages: Readonly<Record<string, (from: string, to: string, term: number) => Message>> = {
  RequestVote: (from, to, term) => requestVote(from, to, term),
  voteGranted: (from, to, term) => vote(from, to, term),
}

/** Short names for messages. n9 is not in the cluster. */
const named: Readonly<Record<string, string>> = {
  m1: "RequestVote n1>n2 1",
  m2: "RequestVote n1>n3 1",
  m3: "voteGranted n2>n1 1",
  later: "RequestVote n1>n2 2",
  astray: "RequestVote n1>n9 1",
}

/** Parses a message or its short name. `RequestVote n1>n2 3` is a term 3 request from n1 to n2, sent with an empty log. */
export function messageOf(text: string): Message {
  const [name = "", way = "", term] = (named[text] ?? text).split(" ")
  const [from = "", to = ""] = way.split(">")
  return messages[name]?.(from, to, natural(term)) ?? unreadable(text, Object.keys(messages).join(", "))
}

/** Parses a list of messages, such as `m1 m3`, or `none`. */
export const messagesOf = (text: string): readonly Message[] =>
  text === "none" ? [] : text.split(" ").map((name) => messageOf(name))

/** Parses actions, such as `timeout n1, propose n1 x, deliver RequestVote n1>n2 1`. Each action starts with its `type`. */
export function actionsOf(text: string): readonly Action[] {
  return text.split(", ").map((each) => {
    const [type = "", ...words] = each.trim().split(" ")
    const [server = "", command = ""] = words
    switch (type) {
      case "timeout":
      case "heartbeat":
      case "crash":
        return { type, server }
      case "propose":
        return { type, server, command }
      case "deliver":
      case "duplicate":
      case "drop":
        return { type, message: messageOf(words.join(" ")) }
      default:
        return unreadable(each, "an action's type, and its server or message")
    }
  })
}

export const scheduleOf = (servers: number, text: string): Schedule => ({ servers, actions: actionsOf(text) })
