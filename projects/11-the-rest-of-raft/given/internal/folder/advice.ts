/** Provided. What to do about a server that cannot use its folder. */
export function adviceFor(name: string): string {
  return (
    `Move the folder of ${name} out of the way and keep it, start ${name} with --join, ` +
    "and list all voters in RAFT members, which needs a majority of them to run. " +
    `Do not use an older copy of the folder: see "A lost or damaged folder" in docs/reference/operating.md.`
  )
}
