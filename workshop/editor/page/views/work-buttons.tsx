/** The dialogs with which a student takes their work to a clone, and brings it back. */
import { messageOf } from "../../../web/page/common.ts"
import { closePanel, Panel } from "../../../web/page/panel.tsx"
import { archiveName, readArchive } from "../../../course/work-archive.ts"
import { download } from "../archive.ts"
import { data } from "../data.ts"
import type { EditorSession, SessionProps } from "../editor-session.ts"

export function WorkButtons({ session }: SessionProps) {
  return (
    <div id="work-buttons">
      <Panel name="Download">
        <DownloadDialog session={session} />
      </Panel>
      <Panel name="Load">
        <LoadDialog session={session} />
      </Panel>
      <a class="button" href="../docs/learn/browser.html" target="_blank">
        Help
      </a>
    </div>
  )
}

function DownloadDialog({ session }: SessionProps) {
  const files = session.work.changedFiles
  const paths = Object.keys(files)
  const commands = [...data.cloneCommands, "npm start", `npx workshop load ${archiveName}`]

  return (
    <>
      <h2>Download your work</h2>
      <p>
        Your work is saved as you type{data.isInClone ? "" : ", but only in this browser"}. Download it to keep a copy,
        or to go on in a terminal.
      </p>
      {paths.length === 0 ? (
        <p>You haven't changed any file yet.</p>
      ) : (
        <>
          <button class="next" onClick={() => download(files)}>
            Download {archiveName}
          </button>
          <ul>
            {paths.map((path) => (
              <li key={path}>
                <code>{path}</code>
              </li>
            ))}
          </ul>
        </>
      )}
      <p>
        To go on in a terminal, you need{" "}
        <a href="https://nodejs.org/" target="_blank">
          Node.js
        </a>{" "}
        20.19 or later and a clone of the course's repository. Move the archive into the clone's folder, and load it
        there. If that replaces work in the clone, a copy of it is kept.
      </p>
      <pre>{commands.join("\n")}</pre>
    </>
  )
}

function LoadDialog({ session }: SessionProps) {
  const onChosen = (input: HTMLInputElement): void => {
    const [file] = input.files ?? []
    input.value = "" // so that choosing the same file again counts as a change
    closePanel()
    if (file) void load(file, session)
  }

  return (
    <>
      <h2>Load your work</h2>
      <p>Choose an archive that you have downloaded here, or one that you have made in a clone with this command:</p>
      <pre>tar -cf {archiveName} projects</pre>
      <p>The editor will run the code in it, so load only your own work.</p>
      <input
        type="file"
        accept=".tar"
        aria-label="The archive"
        onChange={({ currentTarget }) => onChosen(currentTarget)}
      />
    </>
  )
}

async function load(file: File, session: EditorSession): Promise<void> {
  try {
    // An untouched skeleton in the archive is no work, and must not replace any.
    const isWork = ([path, text]: readonly [string, string]): boolean => text !== data.skeletons[path]
    const files = readArchive(file.name, await file.arrayBuffer()).filter(isWork)

    const current = session.work.changedFiles
    const replaced = files.filter(([path, text]) => (current[path] ?? text) !== text).map(([path]) => path)
    const question = `This replaces your work in these files:\n\n${replaced.join("\n")}\n\nTo keep that work, cancel and download it first.`
    if (replaced.length > 0 && !confirm(question)) return

    session.edit(Object.fromEntries(files))
    session.set({ notice: `Loaded ${files.length === 1 ? "1 file" : `${files.length} files`} from ${file.name}.` })
  } catch (error) {
    session.set({ notice: messageOf(error) })
  }
}
