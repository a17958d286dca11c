// Apart from `style.ts`, since pages in a browser need it too.

/** `4`, `4 and 6`, `4, 5 and 6` */
export function formatList(all: readonly (string | { readonly n: number })[]): string {
  return new Intl.ListFormat("en-GB").format(all.map((each) => (typeof each === "string" ? each : String(each.n))))
}
