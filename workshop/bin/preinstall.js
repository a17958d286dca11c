// Refuses any package manager but npm. Each of them runs this file before installing, and names itself in
// `npm_config_user_agent`, as in `pnpm/10.2.0 npm/? node/v22.1.0`.
import { refuse } from "./setup.js"

const [manager] = (process.env.npm_config_user_agent || "npm").split("/")
if (manager !== "npm") refuse(`this course needs npm, not ${manager}. Run: npm ci`)
