#!/usr/bin/env node
// The executable behind `npx ADDRESS init`, for which npm has just installed the course and its packages. It has
// another name than `workshop`, because npx would otherwise run a clone's command through its cache.
import { requireNode } from "./setup.js"

requireNode()
void import("./start.js")
