/** HTML that is safe to insert. All other values are escaped, because scenes may come from untrusted sources. */
export class Markup {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}

type Part = Markup | string | number | false | null | undefined | readonly Part[]

export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return new Markup(strings.reduce((all, string, i) => all + render(parts[i - 1]) + string))
}

function render(part: Part): string {
  if (part instanceof Markup) return part.text
  if (part === false || part === null || part === undefined) return ""
  if (typeof part === "object") return part.map(render).join("")
  return String(part).replace(/[&<>"']/g, (each) => `&#${each.charCodeAt(0)};`)
}
