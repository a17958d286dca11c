/** Given. What to do about a server that cannot use its folder. Every such message ends with this text. */
export function adviceFor(name: string): string {
  return (
    `Move the folder of ${name} out of the way, start it with --join, and list all voters in RAFT members. ` +
    `Do not use an older copy of the folder: see "A lost or damaged folder" in docs/reference/operating.md.`
  )
}
