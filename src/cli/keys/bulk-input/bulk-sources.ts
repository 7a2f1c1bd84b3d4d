// Reads the items of bulk-set from its arguments and files, in order.
import { createReadStream, statSync } from 'node:fs';
import type { BulkItem } from '../../../../engine/client/client.ts';
import { ItemSizes } from '../../../../engine/client/item-sizes.ts';
import { UsageError } from '../../../shared/usage-error.ts';
import { askLine } from '../../common/ask-line.ts';
import { remark } from '../../common/terminal.ts';
import { rereadableInput } from '../rereadable-input.ts';
import { itemsFromArguments } from './argument-items.ts';
import { AmbiguousFirstRow } from './csv-first-row.ts';
import { type FirstRow, ItemList } from './item-list.ts';
import { type InputFlags, readItems } from './read-items.ts';

export interface SourceFlags extends InputFlags {
  file?: readonly string[];
  json?: true;
}

interface InputFile {
  /** The name that the user gave, or `-`. */
  name: string;
  /** The file to read, which may be a copy of a pipe. */
  path: string;
  /** The start of a message about the file. It is empty if there is only one. */
  label: string;
  isFirstRowHeader?: boolean;
}

type Chunks = AsyncGenerator<BulkItem[], void, undefined>;

export class BulkSources {
  /** Complete when `validate` has ended. */
  readonly sizes = new ItemSizes((line) => this.#placeOf(line));
  /** The first row of each CSV file. Complete when `validate` has ended. */
  readonly firstRows: ({ file: string } & FirstRow)[] = [];
  readonly #given: BulkItem[];
  readonly #files: readonly InputFile[];
  readonly #flags: SourceFlags;
  #current: InputFile | undefined;

  static async open(args: readonly string[], flags: SourceFlags): Promise<BulkSources> {
    const given = itemsFromArguments(args, flags);
    const names = flags.file ?? (args.length === 0 ? ['-'] : []);
    if (names.includes('-') && process.stdin.isTTY)
      throw new UsageError('the list of items is missing: pass it as an argument or on standard input');
    if (names.indexOf('-') !== names.lastIndexOf('-'))
      throw new UsageError('standard input can be read only once. Pass --file - once');
    const files: InputFile[] = [];
    for (const name of names) {
      const path = flags.batches ? await rereadableInput(name) : name;
      const label = names.length === 1 ? '' : `${name === '-' ? 'standard input' : name}: `;
      files.push({ name, path, label });
    }
    return new BulkSources(given, files, flags);
  }

  private constructor(given: BulkItem[], files: readonly InputFile[], flags: SourceFlags) {
    this.#given = given;
    this.#files = files;
    this.#flags = flags;
  }

  /** Yields all items, and prints how each file was read. Throws a UsageError for invalid input. */
  async *validate(): Chunks {
    for (const item of this.#given) this.sizes.add(item, 0);
    yield this.#given;
    let count = this.#given.length;
    for (const file of this.#files) {
      this.#current = file;
      const list = yield* this.#validateFile(file);
      for (const notice of list.notices()) remark(file.label + notice);
      if (list.firstRow !== null) this.firstRows.push({ file: file.name, ...list.firstRow });
      count += list.count;
    }
    if (count === 0)
      throw new UsageError('no items to set: pass key=value arguments, --file, or items on standard input');
  }

  /** Yields the same items again. It requires --batches. */
  async *reread(): Chunks {
    yield this.#given;
    for (const file of this.#files) yield* this.#read(file, new ItemList(this.#flags));
  }

  async *#validateFile(file: InputFile): AsyncGenerator<BulkItem[], ItemList, undefined> {
    const list = new ItemList(this.#flags, this.sizes);
    try {
      yield* this.#read(file, list);
      return list;
    } catch (error) {
      if (error instanceof AmbiguousFirstRow && this.#canAskAbout(file)) {
        // No item precedes the first row, so reading the file again repeats none.
        file.isFirstRowHeader = await askWhetherHeader(file.label + error.finding);
        return yield* this.#validateFile(file);
      }
      if (error instanceof UsageError) throw new UsageError(file.label + error.message);
      throw error instanceof Error && 'syscall' in error ? new UsageError(`--file: ${error.message}`) : error;
    }
  }

  #read({ name, path, isFirstRowHeader }: InputFile, list: ItemList): Chunks {
    const source = path === '-' ? process.stdin : createReadStream(path);
    return readItems(source, name, { ...this.#flags, isFirstRowHeader }, list);
  }

  #canAskAbout({ path }: InputFile): boolean {
    return process.stdin.isTTY && process.stderr.isTTY && !this.#flags.json && statSync(path).isFile();
  }

  #placeOf(line: number): string {
    return this.#current === undefined ? 'an argument' : `${this.#current.label}line ${line}`;
  }
}

async function askWhetherHeader(finding: string): Promise<boolean> {
  const answer = await askLine(`${finding}. Type "skip" if it is one, or "store" if it is an item: `);
  if (answer === 'skip' || answer === 'store') return answer === 'skip';
  throw new AmbiguousFirstRow(finding);
}
