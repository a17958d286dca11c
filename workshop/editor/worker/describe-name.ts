/**
 * Describes the name that the student points at. TypeScript's own description of a type is only its name, so this adds
 * the declarations as the course has written them, with their fields and comments.
 */
import ts from "typescript"
import { stageOfFile } from "../../course/editor-projects.ts"
import type { Description } from "../protocol.ts"

type TypeDeclaration = ts.InterfaceDeclaration | ts.TypeAliasDeclaration

/** A union of all events has more members than anybody reads in a tooltip. */
const maxTypes = 8

export function describeName(service: ts.LanguageService, path: string, at: number): Description | null {
  const info = service.getQuickInfoAtPosition(path, at)
  const isUnknownName = info === undefined || /^any$|\/\*unresolved\*\//.test(formatSignature(info))
  if (isUnknownName) return null

  const definitions = inCourse(service.getDefinitionAtPosition(path, at))
  const [definition] = definitions
  const positions = {
    from: info.textSpan.start,
    to: ts.textSpanEnd(info.textSpan),
    definition: definition && { file: definition.fileName.slice(1), offset: definition.textSpan.start },
  }

  const named = typesAt(service, definitions)
  const isType = named.length > 0
  if (isType) return { ...positions, signature: "", comment: "", types: formatTypes(service, named) }

  // TypeScript knows no definition for a type such as `Role` or `Term`, which stands for strings or numbers.
  const inferred = typesAt(service, inCourse(service.getTypeDefinitionAtPosition(path, at)))
  const types = inferred.length > 0 ? inferred : definitions.flatMap((each) => annotatedTypes(service, each))

  const ownComment = ts.displayPartsToString(info.documentation)
  const comment = ownComment === "" && definition ? commentInContract(service, definition) : ownComment

  return { ...positions, signature: formatSignature(info), comment, types: formatTypes(service, types) }
}

function formatTypes(service: ts.LanguageService, types: readonly TypeDeclaration[]): readonly string[] {
  return withParts(service, types).slice(0, maxTypes).map(formatDeclaration)
}

/** The editor cannot show TypeScript's own declarations. */
function inCourse(definitions: readonly ts.DefinitionInfo[] = []): readonly ts.DefinitionInfo[] {
  return definitions.filter(({ fileName }) => !fileName.endsWith(".d.ts"))
}

function typesIn(service: ts.LanguageService, fileName: string): readonly TypeDeclaration[] {
  const statements = [...(service.getProgram()?.getSourceFile(fileName)?.statements ?? [])]
  return statements.filter((node) => ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node))
}

/** The types that these definitions declare. An object type without a name counts as the alias that it is a part of. */
function typesAt(service: ts.LanguageService, definitions: readonly ts.DefinitionInfo[]): readonly TypeDeclaration[] {
  return definitions.flatMap(({ fileName, textSpan }) =>
    typesIn(service, fileName).filter((type) =>
      [type.name, ...partsOf(type)].some((node) => node.getStart() === textSpan.start),
    ),
  )
}

/** The type that is written after a variable's or a field's name. */
function annotatedTypes(
  service: ts.LanguageService,
  { fileName, textSpan }: ts.DefinitionInfo,
): readonly TypeDeclaration[] {
  const findAnnotation = (node: ts.Node): ts.TypeNode | undefined => {
    const mayHaveOne = ts.isPropertySignature(node) || ts.isParameter(node) || ts.isVariableDeclaration(node)
    return mayHaveOne && node.name.getStart() === textSpan.start ? node.type : node.forEachChild(findAnnotation)
  }

  const annotation = service.getProgram()?.getSourceFile(fileName)?.forEachChild(findAnnotation)
  return annotation ? typesNamedBy(service, annotation) : []
}

function typesNamedBy(service: ts.LanguageService, node: ts.TypeNode): readonly TypeDeclaration[] {
  return typesAt(service, inCourse(service.getDefinitionAtPosition(node.getSourceFile().fileName, node.getStart())))
}

/** What an interface extends, or what an alias stands for. */
function partsOf(declaration: TypeDeclaration): readonly ts.TypeNode[] {
  if (ts.isInterfaceDeclaration(declaration)) return declaration.heritageClauses?.flatMap(({ types }) => types) ?? []

  const { type } = declaration
  return ts.isUnionTypeNode(type) || ts.isIntersectionTypeNode(type) ? type.types : [type]
}

/** Adds the types from which these get their other fields: a message's `from` and `term` are in `Envelope`. */
function withParts(service: ts.LanguageService, types: readonly TypeDeclaration[]): readonly TypeDeclaration[] {
  const all = new Set(types)

  // The loop also visits the types that it adds.
  for (const type of all) {
    const parts = partsOf(type).flatMap((part) => typesNamedBy(service, part))
    for (const part of parts) all.add(part)
  }

  return [...all]
}

/** A function that the student writes has its comment in the interface `Project` of the contract beside it. */
function commentInContract(service: ts.LanguageService, { fileName, name, kind }: ts.DefinitionInfo): string {
  if (kind !== ts.ScriptElementKind.functionElement) return ""

  const contract = typesIn(service, fileName.replace(/[^/]*$/, "contract.ts"))
  const project = contract.find((type) => type.name.text === "Project")
  const checker = service.getProgram()?.getTypeChecker()

  const member = project && checker?.getTypeAtLocation(project).getProperty(name)
  const comment = ts.displayPartsToString(member?.getDocumentationComment(checker))

  // The comment may name a step or a rule, and the student may be in another project by now.
  const stage = stageOfFile(fileName.slice(1))
  return comment === "" || !stage ? comment : `From project ${stage.n}: ${comment}`
}

/** Leaves out how TypeScript classifies the name, such as "(alias)", and that it was imported. */
function formatSignature({ displayParts }: ts.QuickInfo): string {
  return ts.displayPartsToString(displayParts).replaceAll(/^\([a-z ]+\) |\n(import|export) \w+$/g, "")
}

function formatDeclaration(type: TypeDeclaration): string {
  const comment = ts.getJSDocCommentsAndTags(type).at(-1)?.getText()
  const code = type.getText().replace(/^export /, "")
  const withoutBlankLines = code.replaceAll("\n\n", "\n")
  const text = comment === undefined ? withoutBlankLines : `${comment}\n${withoutBlankLines}`

  // A tooltip is narrower than the file, so it wraps each comment anew.
  return text.replaceAll(/\n *\*(?!\/)/g, "").replaceAll(/\n *\*\//g, " */")
}
