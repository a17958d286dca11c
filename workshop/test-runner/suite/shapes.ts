/**
 * Shapes. A shape is one of a contract's types, in a form that can be checked at run time and put into words. Data is
 * described by zod schemas.
 */
import * as z from "zod"

export type Shape = z.ZodType | FunctionShape | PromiseShape | ObjectShape | ClassShape

export interface FunctionShape {
  readonly kind: "function"
  readonly result: Shape
  readonly isSampled: boolean
}

interface PromiseShape {
  readonly kind: "promise"
  readonly result: Shape
}

export type Members = Readonly<Record<string | symbol, Shape>>

export interface ObjectShape {
  readonly kind: "object"
  /** What messages call the object, as in `server.close`. */
  readonly name: string
  readonly members: Members
  /**
   * Whether an error from one of its methods is rethrown unchanged, and not converted to a `TestFailure`. This is
   * needed if the student's own code also calls the methods, or if errors are part of the contract.
   */
  readonly rethrowsErrors: boolean
}

interface ClassShape {
  readonly kind: "class"
  readonly members: Members
}

/**
 * The shape that every value has. It is for a result that the contract ignores, and for data whose form the student
 * chooses.
 */
export const anything = z.unknown()

/**
 * The shape of a function that returns `result`.
 * @param how  `sampled` saves time for functions that are called a million times. Only the first result in each test is
 *   then validated, and the last result if the test fails
 */
export function returns(result: Shape, how?: "sampled"): FunctionShape {
  return { kind: "function", result, isSampled: how === "sampled" }
}

export const promiseOf = (result: Shape): Shape => ({ kind: "promise", result })

/** The shape of an object with methods. Each member is validated when a test uses it. */
export function objectWith(name: string, members: Members, { rethrowsErrors = false } = {}): ObjectShape {
  return { kind: "object", name, members, rethrowsErrors }
}

export const classWith = (members: Members): Shape => ({ kind: "class", members })

export const isData = (shape: Shape): shape is z.ZodType => !("kind" in shape)

/** Describes a shape for a message, such as `a number or null`, `{ success, log }`, `a Promise of an array` */
export function describeShape(shape: Shape): string {
  if (isData(shape)) return describeData(shape)
  switch (shape.kind) {
    case "function":
      return "a function"
    case "class":
      return "a class"
    case "promise":
      return shape.result === anything ? "a Promise" : `a Promise of ${describeShape(shape.result)}`
    case "object":
      return `{ ${Object.keys(shape.members).join(", ")} }`
  }
}

function describeData(schema: z.core.$ZodType): string {
  const { description } = z.globalRegistry.get(schema) ?? {}
  if (description !== undefined) return description

  if (schema instanceof z.ZodNullable) return `${describeData(schema.unwrap())} or null`
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodLazy) return describeData(schema.unwrap())
  if (schema instanceof z.ZodObject) return `{ ${Object.keys(schema.shape).join(", ")} }`

  if (schema instanceof z.ZodDiscriminatedUnion) {
    const { discriminator } = schema.def
    const tags = schema.options.map((option) => fieldOf(option, discriminator))
    const kinds = tags.filter((tag) => tag !== undefined).map(describeData)
    return `an object whose \`${discriminator}\` is ${kinds.join(" or ")}`
  }

  if (schema instanceof z.ZodLiteral) return [...schema.values].map((value) => JSON.stringify(value)).join(" or ")
  if (schema instanceof z.ZodEnum) return schema.options.map((value) => JSON.stringify(value)).join(" or ")

  if (schema instanceof z.ZodNumber) {
    const { minValue } = schema
    const least = minValue !== null && minValue >= 0 ? ` (${minValue} or more)` : ""
    return `${schema.format === "safeint" ? "a whole number" : "a number"}${least}`
  }

  const { type } = schema._zod.def
  return words[type] ?? `a ${type}`
}

/** By zod's name for a type, the words that complete "… must be" in a message. */
const words: Readonly<Record<string, string>> = {
  unknown: "there", // any value will do, but it must not be missing
  array: "an array",
  tuple: "an array",
  record: "an object",
  boolean: "true or false",
  union: "JSON data", // what `z.json()` consists of
}

const fieldOf = (schema: z.core.$ZodType, key: PropertyKey): z.core.$ZodType | undefined =>
  schema instanceof z.ZodObject ? (schema.shape[String(key)] as z.core.$ZodType | undefined) : undefined

/** The first part of some data that does not fit its schema. */
export interface TypeMismatch {
  /** Such as `effects[0].message`. Empty for the data as a whole. */
  readonly path: string
  readonly value: unknown
  readonly expected: string
  /** The object or array that has `value`, unless that is the data as a whole. */
  readonly parent?: { readonly path: string; readonly value: unknown } | undefined
}

export function findTypeMismatch(data: unknown, whole: z.ZodType): TypeMismatch | undefined {
  const [issue] = whole.safeParse(data).error?.issues ?? []
  if (!issue) return undefined

  let path = ""
  let value: unknown = data
  let parent: TypeMismatch["parent"]
  let schema: z.core.$ZodType = whole
  for (const key of issue.path) {
    const part = partOf(schema, value, key)
    if (!part) break

    parent = { path, value }
    if (typeof key === "number") path += `[${key}]`
    else path += path === "" ? String(key) : `.${String(key)}`
    value = Reflect.get(Object(value), key)
    schema = part
  }
  return { path, value, expected: describeData(schema), parent }
}

/** The schema for `value[key]`. */
function partOf(schema: z.core.$ZodType, value: unknown, key: PropertyKey): z.core.$ZodType | undefined {
  if (schema instanceof z.ZodNullable || schema instanceof z.ZodOptional || schema instanceof z.ZodLazy) {
    return partOf(schema.unwrap(), value, key)
  }
  if (schema instanceof z.ZodArray) return schema.element
  if (schema instanceof z.ZodRecord) return schema.valueType
  if (!(schema instanceof z.ZodDiscriminatedUnion)) return fieldOf(schema, key)

  const { discriminator } = schema.def
  const tag: unknown = Reflect.get(Object(value), discriminator)
  const matching = schema.options.find((option) => {
    const tagSchema = fieldOf(option, discriminator)
    return tagSchema !== undefined && z.safeParse(tagSchema, tag).success
  })
  return matching && fieldOf(matching, key)
}
