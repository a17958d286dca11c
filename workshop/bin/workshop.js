#!/usr/bin/env node
// The executable behind `npx workshop`. This file and `setup.js` use only old syntax, so that an old Node gets as far
// as the message that it is too old.
import { requireSetup } from "./setup.js"

requireSetup()
void import("./start.js")
