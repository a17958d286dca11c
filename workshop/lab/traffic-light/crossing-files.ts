/** Builds the files of the traffic light page, for the local server and for the built site. */
import { join } from "node:path"
import type { Files } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import type { SiteData } from "../../web/navigation.ts"
import { pageFiles } from "../../web/page-files.ts"
import type { CrossingGraph } from "./crossing-graph.ts"

/** The data embedded in the page. */
export interface CrossingData extends SiteData {
  /** If there are several, the reader can choose. */
  readonly graphs: readonly CrossingGraph[]
  readonly isStaticSite: boolean
}

const page = {
  name: "crossing",
  title: "The traffic light",
  description: "Step through the states of a crossing, one event at a time.",
  folder: join(courseRoot, "workshop/lab/traffic-light/page"),
  stylesheet: "crossing.css",
}

export function crossingFiles(data: CrossingData, htmlFile = "index.html"): Promise<Files> {
  return pageFiles({ ...page, htmlFile }, data)
}
