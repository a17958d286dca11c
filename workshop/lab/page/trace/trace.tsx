/** The whole run in words, with a line for each section. The current step is always open. */
import { useLayoutEffect, useRef, useState } from "preact/hooks"
import { describeStep } from "../../trace/headline.ts"
import { describeSection, sectionsOf, type Section } from "../../trace/sections.ts"
import { describeMistake } from "../../verdict/wording.ts"
import type { LabProps } from "../lab-session.ts"
import type { LabView } from "../lab-state.ts"
import { CurrentStep } from "./current-step.tsx"

export function Trace(props: LabProps) {
  const { view, session } = props
  const { at, states, notes, findings, replay } = view
  const region = useRef<HTMLElement>(null)
  /** The first steps of the sections that the reader has unfolded. */
  const [unfolded, setUnfolded] = useState<readonly number[]>([])

  // On a wide screen, the trace scrolls on its own.
  useLayoutEffect(() => {
    const current = region.current?.querySelector<HTMLElement>(".current")
    if (!region.current || !current) return

    const { clientHeight } = region.current
    const roomBelow = Math.max(0, Math.min(48, clientHeight - current.offsetHeight))
    region.current.scrollTop = Math.min(
      current.offsetTop - 12,
      current.offsetTop + current.offsetHeight + roomBelow - clientHeight,
    )
  }, [at, replay])

  const wrongSteps = [findings.mistake?.at, findings.violation?.at].filter((step) => step !== undefined)
  const sections = sectionsOf(
    states,
    notes.map((note) => note.at),
    wrongSteps,
  )

  const items = sections.flatMap((section) => {
    const isUnfolded = unfolded.includes(section.first)
    const toggle = () =>
      setUnfolded(isUnfolded ? unfolded.filter((first) => first !== section.first) : [...unfolded, section.first])

    return splitAt(section, at).map((part) =>
      part.first === at ? (
        <CurrentStep {...props} key="current" />
      ) : (
        <SectionLine {...props} key={part.first} section={part} isUnfolded={isUnfolded} onToggle={toggle} />
      ),
    )
  })

  // A scene always begins with new servers, but a test begins in a state that is worth a look.
  const start = replay.test && (
    <li key="start">
      <StepLine {...props} step={0} />
    </li>
  )

  return (
    <section id="trace" aria-label="Trace" ref={region} tabindex={0}>
      <About view={view} />
      <ol>{[at === 0 ? <CurrentStep {...props} key="current" /> : start, ...items]}</ol>
      <p class="key soft">
        An entry's box is filled once its server knows that it is committed.
        {view.mode === "free play" && " The ring around a server is its election timer."}
      </p>
      {view.original && (
        <button
          class="link"
          onClick={() => {
            document.getElementById("play")?.focus() // this button goes away
            void session.backToOriginal()
          }}
        >
          Back to the original run
        </button>
      )}
    </section>
  )
}

/** Divides a section into the steps before `at`, that step, and the steps after it. */
function splitAt({ first, last }: Section, at: number): readonly Section[] {
  if (at < first || at > last) return [{ first, last }]

  const parts = [
    { first, last: at - 1 },
    { first: at, last: at },
    { first: at + 1, last },
  ]
  return parts.filter((part) => part.first <= part.last)
}

/** Only such a `from` in the URL is linked to, since any other value could lead to another site. */
const bookAnchor = /^(docs|projects)\/[\w/-]+\.html#[\w-]+$/

/** Says what runs, unless the header's name for it is the whole truth, and leads back to the book. */
function About({ view: { replay } }: Pick<LabProps, "view">) {
  const { label, fallbacks, test } = replay
  const from = new URLSearchParams(location.hash.slice(1)).get("from") ?? ""
  const isPlain = /^((your|the reference) Raft( with project 11)?)?$/.test(label + fallbacks)

  return (
    <div class="about">
      {bookAnchor.test(from) && <a href={`../${from}`}>‹ Back to the text</a>}
      {!isPlain && (
        <p class="soft">
          These servers run {label}
          {fallbacks}.
        </p>
      )}
      {test && test.omittedSteps > 0 && (
        <p class="soft">The test took {test.omittedSteps.toLocaleString("en")} steps before these.</p>
      )}
    </div>
  )
}

interface SectionLineProps extends LabProps {
  readonly section: Section
  readonly isUnfolded: boolean
  readonly onToggle: () => void
}

function SectionLine({ section, isUnfolded, onToggle, ...props }: SectionLineProps) {
  const { first, last } = section
  const { states, notes, at } = props.view
  const note = last < at && notes.find((candidate) => candidate.at === last)
  const steps = Array.from({ length: last - first + 1 }, (_, i) => first + i)

  return (
    <li class={first > at ? "later" : undefined}>
      {first === last ? (
        <StepLine {...props} step={first} />
      ) : (
        <button class="line" aria-expanded={isUnfolded} onClick={onToggle}>
          <span class="steps">
            {first}–{last}
          </span>
          <span>{describeSection(states, section)}</span>
        </button>
      )}
      {isUnfolded && first < last && (
        <div class="unfolded">
          {steps.map((step) => (
            <StepLine {...props} key={step} step={step} />
          ))}
        </div>
      )}
      {note && <p class="earlier-note">{note.text}</p>}
    </li>
  )
}

function StepLine({ view, session, step }: LabProps & { readonly step: number }) {
  const { mistake, violation } = view.findings
  const isWrong = step === mistake?.at || step === violation?.at

  function open(): void {
    document.getElementById("trace")?.focus({ preventScroll: true }) // this line is about to become the current step
    session.goTo(step)
  }

  return (
    <button class={isWrong ? "line bad" : "line"} onClick={open}>
      <span class="steps">{step}</span>
      <span>{describeLine(view, step)}</span>
    </button>
  )
}

function describeLine({ states, findings: { mistake, violation } }: LabView, step: number): string {
  if (step === mistake?.at) return describeMistake(states, mistake)

  const sentence = describeStep(states, step)
  return step === violation?.at ? `${sentence} ✘ ${violation.property}` : sentence
}
