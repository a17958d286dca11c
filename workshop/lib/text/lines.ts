/** Breaks text into lines for a terminal. */
import { stripVTControlCharacters } from "#host/values"

const controlsExceptNewline = /[\0-\x09\x0b-\x1f\x7f]/g

/** Splits text without colours into lines of at most `width` characters: between words if possible. */
export function linesOf(text: string, width: number): readonly string[] {
  const printable = stripVTControlCharacters(text).replaceAll("\t", "  ").replace(controlsExceptNewline, "")
  return printable.split("\n").flatMap((paragraph) => splitParagraph(paragraph, width))
}

function splitParagraph(paragraph: string, width: number): readonly string[] {
  const lines: string[] = []
  let at = 0

  while (paragraph.length - at > width) {
    const space = paragraph.slice(at, at + width + 1).lastIndexOf(" ")
    const breaksAtSpace = space > width / 4 // an earlier space would leave the line almost empty
    const length = breaksAtSpace ? space : width
    lines.push(paragraph.slice(at, at + length))
    at += breaksAtSpace ? length + 1 : length
  }

  return [...lines, paragraph.slice(at)]
}
