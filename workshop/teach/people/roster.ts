/**
 * The roster says who is in the class. A submission names its author in whatever way its source does, and this file
 * has the list of what counts as evidence of who that is. Anything less is at most a proposal: see `proposals.ts`.
 */
import { memoize } from "../../lib/memoize.ts"
import { formatSpreadsheet } from "../csv.ts"
import type { ClassList } from "./class-list.ts"
import { foldCase, formatPerson, hasMoodleId, hasWords, takeName, wordsOf, type Person } from "./person.ts"

/** A person who is on the roster. There is one object for each, so students can be compared with `===`. */
export interface Student extends Person {
  /** The name of the student's folder in `out/students/`. */
  readonly folderName: string
  /** The student's row in the roster's file. */
  readonly cells: readonly string[]
}

export interface Match {
  readonly student: Student
  readonly by: "email address" | "id or login" | "name"
}

export class Roster {
  readonly students: readonly Student[]
  /** The names of the columns in the roster's file. */
  readonly heading: readonly string[]
  readonly classList: ClassList

  readonly #byEmail = new Index()
  readonly #byId = new Index()
  readonly #byName = new Index()
  readonly #byLogin = new Index()
  readonly #byWordsOfName = new Index()
  readonly #byWord = new Index()
  readonly #logins = new Map<Student, readonly string[]>()

  constructor(classList: ClassList) {
    const { heading, rows } = classList
    const taken = new Set<string>()

    this.heading = heading
    this.classList = classList
    this.students = rows.map(({ person, otherIds, cells }) => {
      const student = { ...person, cells, folderName: takeName(withLastingIdentifier(person), taken) }
      this.#byEmail.add(student, [person.email])
      this.#byId.add(student, [person.id, ...otherIds])
      this.#byName.add(student, [withFirstNameFirst(person.student), formatPerson(person)])
      this.#byWordsOfName.add(student, [person.student, withFirstNameFirst(person.student)].map(spaced))
      this.#byWord.add(student, wordsOf(person.student))

      // A number is no login, or `project-4.zip` would be student 4's.
      const logins = [person.email?.split("@")[0], person.id, ...otherIds].flatMap((text) => text ?? [])
      this.#byLogin.add(student, logins.filter(hasLetter))
      this.#logins.set(student, logins.filter(hasLetter))
      return student
    })
  }

  /** Returns the students who have this id, email address or name. */
  named(text: string): readonly Student[] {
    const byName = [...this.#byName.get(text), ...this.#byName.get(withFirstNameFirst(text))]
    return [...new Set([...this.#byId.get(text), ...this.#byEmail.get(text), ...byName])]
  }

  withLogin(text: string): readonly Student[] {
    return this.#byLogin.get(text)
  }

  /** Returns the students whose name has every word of a text, in any order. */
  withWords(text: string): readonly Student[] {
    const [first = null, ...others] = wordsOf(text)
    return this.#byWord.get(first).filter(({ student }) => others.every((word) => wordsOf(student).includes(word)))
  }

  identify(author: Person, hasNamesake: boolean): Student | undefined {
    return this.match(author, hasNamesake)?.student
  }

  /**
   * Finds a student of an earlier roster in this one. A correction can move an address or an id to another student, so
   * where the name, the id and the address no longer agree, two of them must.
   */
  findAgain(earlier: Person): Student | undefined {
    const byName = this.#byName.get(withFirstNameFirst(earlier.student))
    const votes = [...byName, ...this.#withLastingId(earlier), ...this.#byEmail.get(earlier.email)]
    if (new Set(votes).size <= 1) return this.identify(earlier, false)

    const [student, ...others] = new Set(votes.filter((each, i) => votes.indexOf(each) < i))
    return others.length === 0 ? student : undefined
  }

  #withLastingId(person: Person): readonly Student[] {
    return hasMoodleId(person) ? [] : this.#byId.get(person.id)
  }

  /**
   * Finds the student who is the author of a submission or an exam paper, if there is evidence for exactly one.
   * @param hasNamesake  whether the same source has another author of this name. The name is then not enough
   */
  match(author: Person, hasNamesake: boolean): Match | undefined {
    if (author.id === null && author.email === null) return this.#matchText(author.student)

    // On Gradescope, students type their own ids, so an address is doubted only if the name speaks against it too.
    const byEmail = this.#byEmail.get(author.email)
    const byName = this.#byName.get(withFirstNameFirst(author.student))
    if (byEmail.length > 0) {
      const byNameAndId = this.#withLastingId(author).filter((student) => byName.includes(student))
      const isDoubted = byNameAndId.length > 0 && !byEmail.some((student) => byName.includes(student))
      return isDoubted ? undefined : onlyOne(byEmail, "email address")
    }

    const byId = this.#byId
      .get(author.id)
      .filter((student) => !emailsDiffer(author, student) || byName.includes(student))

    // `cleo_4_2027_final.zip` has the form of Canvas's names, but is not the work of student 4.
    const mentioned = author.email === null && !hasMoodleId(author) ? this.mentionedIn(author.student) : []
    const namesAnother = mentioned.length > 0 && !byId.some((each) => [...mentioned, ...byName].includes(each))
    if (byId.length > 0) return namesAnother ? undefined : onlyOne(byId, "id or login")

    const match = hasNamesake ? undefined : onlyOne(byName, "name")
    return match && !emailsDiffer(author, match.student) && !idsDiffer(author, match.student) ? match : undefined
  }

  /** The name of a folder or a branch may be anything that stands for the student, such as `ada_quill`. */
  #matchText(text: string): Match | undefined {
    const named = this.named(text)
    if (this.#byEmail.get(text).length > 0) return onlyOne(named, "email address")
    if (named.length > 0) return onlyOne(named, this.#byId.get(text).length > 0 ? "id or login" : "name")

    // What is left of the logins are the beginnings of addresses. `tom@example.edu` does not make `tom` the only Tom.
    const withName = this.#byWordsOfName.get(spaced(text))
    const withLogin = this.withLogin(text)
    if (withLogin.length === 0) return onlyOne(withName, "name")
    return onlyOne([...new Set([...withLogin, ...this.withWords(text)])], "id or login")
  }

  /**
   * Returns the students whose address or login is a part of a name, such as `ben@example.edu_1_handin` or `raft-ben`.
   * An address must match in full, since `ben@elsewhere.org` is somebody else.
   */
  readonly mentionedIn = memoize((name: string): readonly Student[] => {
    if (name.includes("@")) return this.students.filter(({ email }) => email !== null && hasAddress(name, email))

    // `Ben_Li` has the login of another Ben, so a student's whole name must be a candidate too.
    const hasLogin = (student: Student) => this.#logins.get(student)?.some((login) => hasWords(name, login)) === true
    return this.students.filter((student) => hasLogin(student) || hasFullName(name, student))
  })
}

/** Moodle's ids change with each week's worksheet, so an address makes a better name for a folder. */
function withLastingIdentifier(person: Person): Person {
  return hasMoodleId(person) && person.email !== null ? { ...person, id: null } : person
}

const hasLetter = (text: string): boolean => /\p{L}/u.test(text)

export function hasFullName(name: string, { student }: Student): boolean {
  const words = student.split(/[ ,]+/).filter(hasLetter)
  return words.length > 1 && words.every((word) => hasWords(name, word))
}

function hasAddress(name: string, email: string): boolean {
  const [before = "", after] = foldCase(name).split(foldCase(email))
  return after !== undefined && /(^|[\s_(-])$/.test(before) && /^($|[\s_)-])/.test(after)
}

/** Finds students by a text, without regard to its case. */
class Index {
  readonly #students = new Map<string, Set<Student>>()

  add(student: Student, texts: readonly (string | null)[]): void {
    for (const text of texts.filter((each) => each !== null)) {
      const key = foldCase(text)
      this.#students.set(key, (this.#students.get(key) ?? new Set<Student>()).add(student))
    }
  }

  get(text: string | null): readonly Student[] {
    return text === null ? [] : [...(this.#students.get(foldCase(text)) ?? [])]
  }
}

function onlyOne([student, ...others]: readonly Student[], by: Match["by"]): Match | undefined {
  return student && others.length === 0 ? { student, by } : undefined
}

const spaced = (name: string): string => wordsOf(name).join(" ")

/** Turns `Lovelace, Ada`, as Canvas writes a name, into `Ada Lovelace`. */
const withFirstNameFirst = (name: string): string => name.replace(/^([^,]+), ([^,]+)$/, "$2 $1")

function emailsDiffer(a: Person, b: Person): boolean {
  return a.email !== null && b.email !== null && foldCase(a.email) !== foldCase(b.email)
}

/** Moodle numbers the students anew in each assignment, so its ids cannot tell two students apart. */
function idsDiffer(a: Person, b: Person): boolean {
  return a.id !== null && b.id !== null && a.id !== b.id && !hasMoodleId(a) && !hasMoodleId(b)
}

export function formatRoster(people: readonly Person[]): string {
  const rows = people.map(({ student, id, email }) => [student, id ?? "", email ?? ""])
  return formatSpreadsheet([["name", "id", "email"], ...rows])
}
