/**
 * Adapts a page to a kit without suites. `start`, `hint` and the book all show these pages, so none of them has to know
 * about it. Every line keeps its number, because the instructor's feedback cites rules by line.
 */
import { needsSuites } from "../../course/sealed/kit-commands.ts"
import { firstStepPassage } from "../../course/spec.ts"

const commandInBlock = /^( *)\$ (.*)/gm
const codeInSentence = /`([^`\n]+)`/g

/** A command that cannot run is marked and not removed, since the text around it explains its output. */
export function withoutSuites(path: string, text: string): string {
  if (!path.endsWith(".md")) return text

  return text
    .replace(firstStepPassage, withOwnTest)
    .replace(commandInBlock, (line, indent: string, command: string) =>
      needsSuites(command) ? `${indent}# ${command} ${formatNote(command)}` : line,
    )
    .replace(codeInSentence, (code, command: string) =>
      needsSuites(command) ? `${code} ${formatNote(command)}` : code,
    )
}

/** Makes a first step end with a test of the student's own. */
function withOwnTest(firstStep: string): string {
  const instruction = "Then write a test for it, as `docs/learn/own-tests.md` explains, and run it:"

  return firstStep
    .replace(/(Then start|Start) the tests.*/, instruction)
    .replace(/^\$ npx workshop test .*/m, "$ npm test")
    .replace(/^Test(?=s? \d)/m, "In your instructor's suite, test")
}

function formatNote(command: string): string {
  if (command.startsWith("npx workshop test")) return "(not in this kit: your instructor runs the suite)"
  if (command.startsWith("npx workshop play")) return "(not in this kit: play it on your course's website)"
  return "(not in this kit)"
}
