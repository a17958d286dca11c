/** Says why a part of the editor has not been downloaded. */

/** The server has answered, but not with the file. */
export class WrongAnswer extends Error {
  constructor(file: string, status: number) {
    super(describeAnswer(file, status))
  }
}

function describeAnswer(file: string, status: number): string {
  if (status === 404) return `The site has no ${file}, perhaps because it has just been updated. Reload this page.`

  const answer = status === 200 ? "a web page instead of the file" : `HTTP status ${status}`
  const advice = "If the site or your network needs a login, log in from another tab. Otherwise, tell the site's owner."
  return `The request for ${file} got ${answer}. ${advice} The editor keeps trying.`
}

export function describeProblem(error: unknown): string {
  return error instanceof WrongAnswer
    ? error.message
    : "The download was interrupted. It will go on by itself when the connection is back."
}
