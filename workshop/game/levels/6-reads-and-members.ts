/** The levels about reads and membership changes. */
import { defaultSetup, type LevelGroup } from "../level.ts"

/**
 * These levels run on project 11, in which a leader begins its term with a no-op entry. At the start, n1 has copied its
 * no-op entry to all members.
 */
const fullRaftSetup = {
  ...defaultSetup,
  real: "reference-11",
  start: "elect n1 with n2; n1 copies to n2; n1 copies to n3",
} as const

export const readsAndMembers: LevelGroup = {
  title: "Reads and new servers",
  levels: [
    {
      ...fullRaftSetup,
      id: "old-news",
      title: "Old news",
      raft: "read-no-quorum",
      decidedIn: { project: 11, name: "reads" },
      moveTypes: [...defaultSetup.moveTypes, "read"],
      flaw: "A leader answers a read at once, without checking with the others that it still leads.",
      goal: "stale read",
      task: "*Give a client old data:* after it is told “saved”, get a read answered without that write.",
      victory: "Had the leader asked a majority first, as project 11 requires, it could not have answered.",
      introduction:
        "A client can now read: the leader answers with the writes that are filled in its log. You decide whether it is cut off at that moment. The “no-op” entries hold no data, and matter only in the next level.",
      hints: [
        "A leader that has been replaced does not know what was saved after that.",
        "Elect n2 without n1, and get a write saved there. Then read from n1, while it is cut off.",
      ],
      solution: "elect n2 with n3; write to n2; n2 copies to n3; read from n1",
      rule: {
        name: "Ask a majority before a read",
        text: "A leader cannot know by itself that it has not been replaced. So it answers a read only after a majority has confirmed that it still leads.",
        section: "8",
      },
    },
    {
      ...fullRaftSetup,
      id: "first-day",
      title: "First day in office",
      raft: "read-no-own-commit",
      decidedIn: { project: 11, name: "reads" },
      moveTypes: [...defaultSetup.moveTypes, "read", "restart"],
      flaw: "A new leader answers reads before the no-op entry of its own term is saved.",
      goal: "stale read",
      task: "*Catch a new leader unprepared:* get a read answered without a saved write that is in its own log.",
      victory:
        "In project 11, you make a new leader hold back reads until its no-op entry is saved, and with it all earlier ones.",
      introduction:
        "A new leader adds a no-op entry: once that is saved, so is all before it. A restart keeps a server's log, but not which entries are filled. A read gets only filled entries, once the leader has checked with a majority.",
      hints: [
        "Every new leader has all saved writes in its log. But does it know that they are saved?",
        "Get a write saved. Then restart a server that has it, and elect that server.",
        "Read from the new leader before it copies anything. It does need to check with one other server.",
      ],
      solution: "write to n1; n1 copies to n2; restart n2; elect n2 with n3; read from n2 with n3",
      rule: {
        name: "Save a no-op entry first",
        text: "A new leader has every saved write, but does not know which ones they are. It finds out by getting an entry of its own term saved, and answers no read until then.",
        section: "8",
      },
      challenge: { project: 11, chapter: 5 },
    },
    {
      ...fullRaftSetup,
      id: "two-majorities",
      title: "Two majorities",
      raft: "cfg-jump",
      decidedIn: { project: 11, name: "membership" },
      servers: 5,
      moveTypes: [...defaultSetup.moveTypes, "addServers"],
      flaw: "When servers are added, a leader switches to the new list of members in one step.",
      goal: "lost write",
      task: "*Split the cluster:* let one majority save a write, and another elect a leader without it.",
      victory:
        "With a step in between that needs both majorities, which you write in project 11, neither group can decide alone.",
      introduction:
        "Only n1 to n3 are members. Tell the leader to add the new servers, then copy its log to both. It then adds an entry, “new”: the list of all five. Each server counts majorities by the last list that it has.",
      hints: [
        "Two of the old three are a majority, and so are three of the new five. Can you pick both, with no server in common?",
        "Let n1 add the servers, and get a write saved on n1, n4 and n5. Tell n2 and n3 nothing.",
        "n2 and n3 still believe that there are three members. Let them hold an election.",
      ],
      solution: "write to n1; n1 adds servers; n1 copies to n4; n1 copies to n5; elect n2 with n3",
      rule: {
        name: "Both majorities during a change",
        text: "Servers learn of a new list at different times. So Raft first adds an entry with both lists, “both”, under which every decision needs a majority of the old members and a majority of the new ones.",
        section: "6",
      },
      challenge: { project: 11, chapter: 4 },
    },
  ],
}
