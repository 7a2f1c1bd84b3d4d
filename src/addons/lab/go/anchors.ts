// Edits declarations in the source of a Go package. No edit adds a line, so line numbers stay the same.
import { LabError } from './lab-error.ts';

/** Comments and literals. Literals are matched so that a comment marker inside one is not taken for a comment. */
const NOT_CODE = /\/\/[^\n]*|\/\*[\s\S]*?\*\/|`[^`]*`|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'/g;

/** Replaces comments and raw strings with spaces. */
function codeOf(source: string): string {
  return source.replace(NOT_CODE, (text) => (/^["']/.test(text) ? text : text.replace(/[^\n]/g, ' ')));
}

function functionPattern(receiver: string | null, name: string): string {
  const method = receiver === null ? '' : String.raw`\(\s*(?<self>\w*)\s*\*\s*${receiver}\s*\)\s*`;
  return String.raw`^func\s*${method}(?<![\w])(?<name>${name})\s*\(`;
}

interface Match {
  path: string;
  start: number;
  end: number;
  groups: Readonly<Record<string, string | undefined>>;
}

export class GoPackage {
  readonly #directory: string;
  readonly #sources: Map<string, string>;
  readonly #changed = new Set<string>();

  /** `sources`: the text of each file by its path. */
  constructor(directory: string, sources: ReadonlyMap<string, string>) {
    this.#directory = directory;
    this.#sources = new Map(sources);
  }

  /** The text of each edited file by its path. */
  get changes(): [path: string, source: string][] {
    return [...this.#sources].filter(([path]) => this.#changed.has(path));
  }

  get name(): string {
    return this.#first(String.raw`^\uFEFF?package\s+(?<name>\w+)`, 'a package clause').groups.name ?? '';
  }

  /** Returns the path under which this package imports the package `name`. */
  importPath(name: string): string {
    const pattern = String.raw`^\s*(?:import\s*\(?\s*)?"(?<path>(?:[^"\s]*/)?${name})"`;
    return this.#first(pattern, `an import of ${name}`).groups.path ?? '';
  }

  /** Renames `Call` to `quorumlabCall`, so that the recorder can define a wrapper under the old name. */
  rename(receiver: string | null, name: string): void {
    const label = `func ${receiver === null ? '' : `(*${receiver}) `}${name}`;
    const { path, start, end } = this.#only(functionPattern(receiver, name), label);
    const at = start + this.#code(path).slice(start, end).lastIndexOf(name);
    this.#splice(path, at, 1, `quorumlab${name.charAt(0).toUpperCase()}`);
  }

  /** Adds a field named `quorumlab` to a structure. */
  addField(structure: string, type: string): void {
    const { path, end } = this.#structure(structure);
    this.#splice(path, end, 0, ` quorumlab ${type};`);
  }

  /** Throws a LabError unless the structure has a field that the recorder reads. */
  requireField(structure: string, field: string): void {
    const { path, end } = this.#structure(structure);
    if (!new RegExp(String.raw`\b${field}\b`).test(this.#block(path, end)))
      throw this.#unrecognized(`${structure} has no field ${field}`);
  }

  /** Makes every method whose name starts with `prefix` call the method `hook` when it returns. */
  deferInMethods(receiver: string, prefix: string, hook: string): void {
    const pattern = `${functionPattern(receiver, String.raw`${prefix}\w*`)}(?:[^{]|\\{\\})*?\\{(?!\\})`;
    this.#first(pattern, `func (*${receiver}) ${prefix}`);
    const methods = this.#find(pattern);
    // The hook takes the receiver's lock. A method that does not lock either runs under that lock or calls one that does.
    const locking = methods.filter(({ path, end }) => this.#block(path, end).includes('Lock()'));
    for (const { path, end, groups } of (locking.length > 0 ? locking : methods).reverse())
      this.#splice(path, end, 0, ` defer ${groups.self}.${hook}();`);
  }

  has(pattern: string): boolean {
    return this.#find(pattern).length > 0;
  }

  /** Replaces every match in the code, if there is any. The replacement must keep the line breaks of `text`. */
  replace(pattern: string, replacement: (text: string, groups: Match['groups']) => string): void {
    for (const { path, start, end, groups } of this.#find(pattern).reverse()) {
      const text = this.#sources.get(path)?.slice(start, end) ?? '';
      this.#splice(path, start, end - start, replacement(text, groups));
    }
  }

  /** Imports a package as `alias`, on the line of the package clause, in each file that uses the alias. */
  importWhereUsed(alias: string, importPath: string): void {
    for (const { path, end } of this.#find(String.raw`^\uFEFF?[ \t]*package\s+\w+`))
      if (this.#code(path).includes(`${alias}.`))
        this.#splice(path, end, 0, `; import ${alias} "${importPath}"`);
  }

  #code(path: string): string {
    return codeOf(this.#sources.get(path) ?? '');
  }

  /** Returns the code from `start` to the end of the top-level declaration. */
  #block(path: string, start: number): string {
    return (
      this.#code(path)
        .slice(start)
        .split(/^(?:\}|func\b|type\b)/m, 1)[0] ?? ''
    );
  }

  #structure(name: string): Match {
    return this.#only(String.raw`^type\s+${name}\s+struct\s*\{`, `type ${name} struct`);
  }

  #find(pattern: string): Match[] {
    return [...this.#sources.keys()].flatMap((path) =>
      [...this.#code(path).matchAll(new RegExp(pattern, 'gm'))].map((match) => ({
        path,
        start: match.index,
        end: match.index + match[0].length,
        groups: match.groups ?? {},
      })),
    );
  }

  #first(pattern: string, label: string): Match {
    const [match] = this.#find(pattern);
    if (match === undefined) throw this.#unrecognized(`${label} is missing`);
    return match;
  }

  #only(pattern: string, label: string): Match {
    const { length } = this.#find(pattern);
    if (length > 1) throw this.#unrecognized(`${label} is declared ${length} times`);
    return this.#first(pattern, label);
  }

  #splice(path: string, at: number, length: number, text: string): void {
    const source = this.#sources.get(path) ?? '';
    this.#sources.set(path, source.slice(0, at) + text + source.slice(at + length));
    this.#changed.add(path);
  }

  #unrecognized(cause: string): LabError {
    return new LabError(
      `the test harness in ${this.#directory} is not recognized: ${cause}. ` +
        "Restore the course's version of these files. The labs of 2020 to 2026 are supported.",
    );
  }
}
