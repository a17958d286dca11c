/**
 * What a private test gets when it imports `#tests/04-the-log/logs.ts`, as the example in the guide of release 6.0.0
 * did.
 * @deprecated Import from the two files below.
 */
export { logOf } from "../../support/raft/build.ts"
export { project } from "./project.ts"
