// `.ci/windows` loads this into every Node process. Windows cannot truncate a file through a handle that appends
// (https://github.com/nodejs/node/issues/3177), but Wine can. This makes Wine refuse as well.
const fs = process.getBuiltinModule("fs")
const { openSync, ftruncateSync } = fs
const flagsOf = new Map()

fs.openSync = (path, flags, mode) => {
  const handle = openSync(path, flags, mode)
  flagsOf.set(handle, String(flags))
  return handle
}
fs.ftruncateSync = (handle, length) => {
  if (!flagsOf.get(handle)?.includes("a")) return ftruncateSync(handle, length)
  throw Object.assign(new Error("EPERM: operation not permitted, ftruncate"), { code: "EPERM" })
}
process.getBuiltinModule("module").syncBuiltinESMExports()
