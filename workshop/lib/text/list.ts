// Apart from `style.ts`, since pages in a browser need it too.

/** `4`, `4 and 6`, `4, 5 and 6` */
export function formatList(all: readonly (string | { readonly n: number })[]): string {
  return new Intl.ListFormat("en-GB").format(all.map((each) => (typeof each === "string" ? each : String(each.n))))
}

/** `rule 3`, or `projects 4 and 5`. */
export const formatNumbered = (noun: string, all: Parameters<typeof formatList>[0]): string =>
  `${noun}${all.length === 1 ? "" : "s"} ${formatList(all)}`
