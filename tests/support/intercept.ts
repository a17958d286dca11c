/**
 * Wraps `project` so that every call to one of its functions goes through `around`.
 * @param around  receives the original function, its arguments and its name; its return value becomes the call's result
 */
export function intercept<P extends object>(
  project: P,
  around: (call: (...args: readonly unknown[]) => unknown, args: readonly unknown[], name: string) => unknown,
): P {
  return new Proxy(project, {
    get: (_, name): unknown => {
      const found: unknown = Reflect.get(project, name)
      if (typeof found !== "function") return found
      return (...args: readonly unknown[]) => around((...given) => found(...given), args, String(name))
    },
  })
}
