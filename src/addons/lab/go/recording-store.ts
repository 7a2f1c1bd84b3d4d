// Writes the files of each run into a new directory. It never replaces or deletes a file.
import { accessSync, constants, existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { LabError } from './lab-error.ts';

const LINES_PER_WRITE = 2000;

/** Throws a LabError if recordings could not be written to `directory`. Creates nothing. */
export function requireWritable(directory: string): void {
  let existing = resolve(directory);
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  try {
    if (!statSync(existing).isDirectory()) throw new Error(`${existing} is not a directory`);
    accessSync(existing, constants.W_OK);
  } catch (error) {
    throw new LabError(
      `cannot write recordings to ${directory}: ${(error as Error).message}. Choose another directory with --out.`,
    );
  }
}

/** The directory `run-N` with the next free number. It is created when its first file is written. */
export class RunDirectory {
  readonly #parent: string;
  readonly #names = new Set<string>();
  #path: string | null = null;

  constructor(parent: string) {
    this.#parent = parent;
  }

  get isCreated(): boolean {
    return this.#path !== null;
  }

  /** Creates the directory if it does not exist yet. */
  get path(): string {
    this.#path ??= this.#create();
    return this.#path;
  }

  /** Returns the path of the new file. */
  writeRecording(test: string, records: readonly object[]): Promise<string> {
    return this.#write(test.replace(/[^\p{L}\p{N}_]/gu, '_').slice(0, 80), '.tape.jsonl', jsonLines(records));
  }

  writeOutput(text: string): Promise<string> {
    return this.#write('output', '.txt', [text]);
  }

  async #write(stem: string, extension: string, chunks: Iterable<string>): Promise<string> {
    let name = stem + extension;
    // File names are case-insensitive on Windows and macOS.
    for (let copy = 2; this.#names.has(name.toLowerCase()); copy++) name = `${stem}-${copy}${extension}`;
    this.#names.add(name.toLowerCase());
    const path = join(this.path, name);
    await writeFile(path, chunks, { flag: 'wx', mode: 0o600 });
    return path;
  }

  #create(): string {
    const isNew = mkdirSync(this.#parent, { recursive: true }) !== undefined;
    // The directory is usually inside the user's repository.
    if (isNew) writeFileSync(join(this.#parent, '.gitignore'), '*\n', { flag: 'a' });
    const last = readdirSync(this.#parent).reduce(
      (highest, name) => Math.max(highest, Number(/^run-(\d{1,9})$/.exec(name)?.[1] ?? 0)),
      0,
    );
    for (let number = last + 1; ; number++) {
      const path = join(this.#parent, `run-${number}`);
      try {
        mkdirSync(path);
        return path;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      }
    }
  }
}

function* jsonLines(records: readonly object[]): Generator<string> {
  for (let start = 0; start < records.length; start += LINES_PER_WRITE)
    yield records
      .slice(start, start + LINES_PER_WRITE)
      .map((record) => `${JSON.stringify(record)}\n`)
      .join('');
}
