/** The lab's header: what is shown, which Raft runs, and the menu. */
import type { ComponentChildren } from "preact"
import type { ChangedRaft } from "../../raft/loader/changed-rafts.ts"
import { sceneMenu } from "../../raft/scenes/scene-menu.ts"
import {
  formatScene,
  parseScene,
  programInScenes,
  referenceAndStudentNames,
  sizes,
  toLink,
} from "../../raft/scenes/scene.ts"
import { messageOf } from "../../web/page/common.ts"
import { closePanel, Panel } from "../../web/page/panel.tsx"
import { SiteNavigation } from "../../web/page/site-navigation.tsx"
import { findingsIn } from "../verdict/findings.ts"
import { hasBackend } from "./fetch-replay.ts"
import type { LabSession } from "./lab-session.ts"
import { modeOf, type LabState } from "./lab-state.ts"

interface HeaderProps {
  readonly session: LabSession
}

export function Header({ session }: HeaderProps) {
  const title = titleOf(session.state)
  const isTest = modeOf(session.state) === "test"

  return (
    <header>
      <SiteNavigation current="Lab" />
      <div id="head">
        <h1 class="visually-hidden">The Raft lab: {title}</h1>
        <Panel name="Scenes" label={<span class="picker">{title}</span>}>
          <Scenes session={session} />
        </Panel>
        {!isTest && <RaftPicker session={session} />}
        {!isTest && (
          <Panel name="More">
            <More session={session} />
          </Panel>
        )}
      </div>
    </header>
  )
}

function titleOf(state: LabState): string {
  const { scene, replay, fixed } = state
  if (replay.test) return `Test ${replay.test.id}`

  const { mistake, violation } = findingsIn(replay.states)
  const isCounterexample = modeOf(state) === "run" && (mistake ?? violation ?? fixed) !== null
  return isCounterexample ? "Counterexample" : scene.title
}

/** It includes the page's path, since `#…` alone would link to an element of the page. */
const addressOf = (fragment: string): string => `${location.pathname}#${fragment}`

function Scenes({ session: { data, state } }: HeaderProps) {
  const counts = Array.from({ length: sizes.max - sizes.min + 1 }, (_, i) => sizes.min + i)
  const wasStartedWithRun = data.hasTest || data.scene.actions.length > 0

  return (
    <>
      {wasStartedWithRun && (
        <a class="item" href={addressOf("start")}>
          Back to {data.hasTest ? "the test" : `“${data.scene.title}”`}
        </a>
      )}
      <h2>Free play, with this many servers</h2>
      <p class="buttons">
        {counts.map((count) => (
          <a key={count} class="button" href={addressOf(`servers=${count}`)} aria-label={`${count} servers`}>
            {count}
          </a>
        ))}
      </p>
      {sceneMenu.map(([heading, names]) => (
        <section key={heading}>
          <h2>{heading}</h2>
          {names.map((name) => {
            const title = data.scenes[name]?.title ?? name
            return (
              <a key={name} class="item" href={addressOf(`scene=${name}`)} aria-current={title === state.scene.title}>
                {title}
              </a>
            )
          })}
        </section>
      ))}
    </>
  )
}

const raftNames: Readonly<Record<string, string>> = {
  [programInScenes]: "Your program",
  mine: "Your Raft",
  reference: "Reference Raft",
  theirs: "The other team's Raft",
  "mine-11": "Your Raft with project 11",
  "reference-11": "Reference Raft with project 11",
}

function groupOf({ isFull, isSafe }: ChangedRaft): string {
  if (isSafe) return "The reference with a harmless change"
  return isFull ? "The reference with a planted bug in project 11" : "The reference with a planted bug"
}

function RaftPicker({ session }: HeaderProps) {
  const { raft: startedWith } = session.data
  const { raft, replay, areBugsListed } = session.state
  const changed = session.data.changed.filter(({ id }) => areBugsListed || id === raft || id === startedWith)

  // The built site has no student's code, and runs the reference in its place.
  const [reference] = referenceAndStudentNames.find(([_reference, theirs]) => theirs === raft) ?? []
  const chosen = hasBackend(raft, session.data) ? raft : (reference ?? raft)
  const usual = referenceAndStudentNames.flatMap(([onReference, theirs]) =>
    hasBackend(theirs, session.data) ? [theirs, onReference] : [onReference],
  )
  const listed = [...referenceAndStudentNames.flat(), ...changed.map(({ id }) => id)]
  const others = [startedWith, chosen].filter((name) => !listed.includes(name))
  const isReplaced = chosen.startsWith("mine") && replay.label.startsWith("the reference")

  return (
    <select
      id="raft"
      aria-label="Raft"
      value={chosen}
      onChange={({ currentTarget }) => void session.rerun(currentTarget.value)}
    >
      {[...new Set([...others, ...usual])].map((name) => (
        <option key={name} value={name}>
          {name === chosen && isReplaced ? "Reference Raft (yours isn't ready)" : (raftNames[name] ?? name)}
        </option>
      ))}
      {[...new Set(changed.map(groupOf))].map((group) => (
        <optgroup key={group} label={group}>
          {changed
            .filter((change) => groupOf(change) === group)
            .map(({ id, description, isSafe }) => (
              <option key={id} value={id}>
                {isSafe ? "Change" : "Bug"}: {description}
              </option>
            ))}
        </optgroup>
      ))}
    </select>
  )
}

function More({ session }: HeaderProps) {
  const { isNetworkBad, isPredicting, areBugsListed, scene } = session.state
  const run = async (work: (session: LabSession) => Promise<void> | void): Promise<void> => {
    closePanel()
    try {
      await work(session)
    } catch (error) {
      session.pause()
      session.set({ notice: messageOf(error) })
    }
  }

  return (
    <>
      <Switch name="Bad network" isOn={isNetworkBad} onChange={(isOn) => session.set({ isNetworkBad: isOn })}>
        While the cluster runs, messages are lost, duplicated and reordered.
      </Switch>
      <Switch name="Ask me first" isOn={isPredicting} onChange={(isOn) => session.set({ isPredicting: isOn })}>
        Predict each reply before you see it.
      </Switch>
      {session.data.changed.length > 0 && (
        <Switch name="List planted bugs" isOn={areBugsListed} onChange={(isOn) => session.set({ areBugsListed: isOn })}>
          Add them to the list of Rafts. They give the experiments away.
        </Switch>
      )}
      <button class="item" onClick={() => void run(share)}>
        Share a link <small>It has every step of this run.</small>
      </button>
      <button class="item" onClick={() => void run(writeNote)}>
        Write a note <small>Those who open your link see it at this step.</small>
      </button>
      <button class="item" onClick={() => void run(saveToFile)}>
        Save to a file
      </button>
      <label class="item button">
        Open a file
        <input
          type="file"
          accept=".json"
          class="visually-hidden"
          onChange={({ currentTarget }) => void run(() => openFile(session, currentTarget.files?.[0]))}
        />
      </label>
      <p class="soft keys">
        With a keyboard: the space bar plays and pauses, ←, →, Home and End move in time, and 1 to {scene.servers} open
        a server.
      </p>
    </>
  )
}

interface SwitchProps {
  readonly name: string
  readonly isOn: boolean
  readonly onChange: (isOn: boolean) => void
  readonly children: ComponentChildren
}

function Switch({ name, isOn, onChange, children }: SwitchProps) {
  return (
    <label class="switch">
      <input type="checkbox" checked={isOn} onChange={({ currentTarget }) => onChange(currentTarget.checked)} />
      <span>
        {name} <small>{children}</small>
      </span>
    </label>
  )
}

/** A scene has the steps and the name of the Raft, but none of its code. */
function describeOwnRaft({ raft }: LabState): string {
  const isOwn = referenceAndStudentNames.some(([_reference, theirs]) => theirs === raft)
  return isOwn ? " Your Raft stays behind, so others see these steps on their own Raft, or on the reference." : ""
}

async function share(session: LabSession): Promise<void> {
  session.pause()

  // Unlike setting `location.hash`, this fires no `hashchange`, which would open the scene again.
  history.replaceState(history.state, "", `#s=${await toLink(session.toScene())}`)

  try {
    await navigator.clipboard.writeText(location.href)
    session.set({ notice: `The link to this run is copied.${describeOwnRaft(session.state)}` })
  } catch {
    session.set({ notice: `Copy this page's address, which now has this run.${describeOwnRaft(session.state)}` })
  }
}

function writeNote(session: LabSession): void {
  session.pause()
  const { scene, at } = session.state
  const text = prompt(`A note for step ${at}:`, scene.notes.find((note) => note.at === at)?.text)
  if (text !== null) session.annotate(text)
}

function saveToFile(session: LabSession): void {
  session.pause()
  const scene = session.toScene()
  const link = document.createElement("a")
  link.href = URL.createObjectURL(new Blob([formatScene(scene)], { type: "application/json" }))
  link.download = `${scene.title.toLowerCase().replace(/[^a-z0-9]+/g, "-")}.json`
  link.click()
  URL.revokeObjectURL(link.href)
  session.set({ notice: `This run is saved as ${link.download}.${describeOwnRaft(session.state)}` })
}

async function openFile(session: LabSession, file: File | undefined): Promise<void> {
  if (file) await session.open(parseScene(await file.text()))
}
