/**
 * Changes to the text of the reference solution to project 7. They depend on no name of a variable, so that the
 * solution can be improved freely.
 */

const voteHandler = /RequestVote: \(\s*(\w+),[^)]*\) => \{\n/

function replaceOrThrow(text: string, pattern: RegExp, replace: (...found: string[]) => string): string {
  if (!pattern.test(text)) throw new Error(`the reference solution to project 7 no longer has ${String(pattern)}`)
  return text.replace(pattern, replace)
}

/** Adds a statement at the start of the handler for RequestVote. It may call the server's state `NODE`. */
export const onVoteRequest = (text: string, statement: string): string =>
  replaceOrThrow(text, voteHandler, (start, node = "") => `${start}${statement.replaceAll("NODE", node)};\n`)

/** Replaces the condition that a server has not voted for anybody else. */
export const withVoteCondition = (text: string, condition: "true" | "false"): string =>
  replaceOrThrow(text, /\w+\.votedFor === null \|\|\s+\w+\.votedFor === \w+\.from/, () => condition)
