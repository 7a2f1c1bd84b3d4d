// Draws the messages between two moments of a tape as SVG, in the window's light colours.
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem } from '../../analysis/model/cluster-view.ts';
import type { TapeHeader, TimedItem } from '../../analysis/model/recording-line.ts';
import { ownNames } from '../../analysis/recording/reader.ts';
import { unixUnitOf } from '../../analysis/recording/time-units.ts';
import { operationsIn } from '../../analysis/timeline/client-operations.ts';
import { linkTroublesIn } from '../../analysis/timeline/link-faults.ts';
import { messagesIn } from '../../analysis/timeline/messages.ts';
import type { Outline } from '../../analysis/timeline/outline.ts';
import { svgOf } from '../../drawings/diagram/drawing.ts';
import { drawSpaceTime, FILE_SIZE } from '../../drawings/diagram/space-time.ts';
import { TapeIndex } from '../../playback/recording-index.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { writeOut } from '../common/terminal.ts';
import { readTapeFile, type TapeName } from './find-tape.ts';
import { writeOutput } from './write-output.ts';

/** The average width of a character, as a share of its height. */
const CHARACTER_WIDTH = 0.55;
/** A message or an operation that is drawn was told at most so long before or after. */
const AROUND_MS = 60_000;
/** Messages and operations: some hundred megabytes. */
const KEPT_MAX = 500_000;

export interface TapeSvgOptions extends TapeName {
  /** Milliseconds since the start of the tape. */
  from: number;
  to?: number | undefined;
  /** Standard output when absent. */
  output?: string | undefined;
}

export async function writeSvg(options: TapeSvgOptions): Promise<void> {
  try {
    await drawAndWrite(options);
  } catch (error) {
    // The parser does not validate the contents of Quorumlab's own fields.
    if (!(error instanceof TypeError)) throw error;
    throw new UsageError(
      `cannot draw ${options.file}: a field that is reserved for Quorumlab nodes, such as "event" or "operations", has invalid contents (${error.message})`,
    );
  }
}

async function drawAndWrite({ from, to, output, ...name }: TapeSvgOptions): Promise<void> {
  const { file, rendererDir } = name;
  const { path, reader } = await readTapeFile(name, () => new DrawnPart(from, to));
  const { begin, items, nodes, outline } = reader;
  const edges = { from: begin + from, to: to === undefined ? outline.to : begin + to };
  if (edges.from >= Math.min(edges.to, outline.to)) {
    const before = Math.round(begin - reader.header().startedAt);
    const origin = before > 0 ? `, starting at the line with "t": ${before}` : '';
    throw new UsageError(
      `the range from ${from} ms to ${to === undefined ? 'the end' : `${to} ms`} is empty: the recording lasts ${Math.round(outline.to - begin)} ms${origin}`,
    );
  }
  if (reader.isTooMuch)
    throw new UsageError('the range has too many messages for one diagram. Narrow it with --from and --to.');
  const names = ownNames(reader.header());
  const { shapes } = drawSpaceTime({
    ...{ ...FILE_SIZE, ...edges, origin: edges.from, outline, end: outline.to },
    messages: messagesIn(items, linkTroublesIn(outline.marks)),
    operations: [...(outline.operations ?? []), ...operationsIn(items)],
    nodes,
    nameOf: (nodeId) => names.get(nodeId) ?? `n${nodeId}`,
    measure: (text, size) => text.length * size * CHARACTER_WIDTH,
  });
  const colour = await lightColours(rendererDir);
  const svg = svgOf(shapes, { ...FILE_SIZE, title: `Messages of ${file}`, colour });
  if (output === undefined) await writeOut(svg);
  else await writeOutput(path, output, svg);
}

/** Keeps what is drawn of a tape, which may be longer than the memory. */
class DrawnPart {
  readonly #from: number;
  readonly #to: number;
  readonly #index = new TapeIndex(0, (item) => this.#take(item));
  readonly #nodes = new Set<NodeId>();
  #begin: number | null = null;
  readonly #items: TimedItem[] = [];
  #kept = 0;

  /** Milliseconds since the beginning. */
  constructor(from: number, to = Number.POSITIVE_INFINITY) {
    this.#from = from;
    this.#to = to;
  }

  add(row: string): void {
    const place = this.#index.add(row);
    if (place === null || this.#begin !== null) return;
    const { startedAt } = this.header();
    const firstTime = place.at - startedAt;
    // If `t` is a Unix time, the range counts from the first line, unless the range is a Unix time too.
    const isRangeAbsolute = [this.#from, this.#to].some(
      (time) => Number.isFinite(time) && unixUnitOf(time) !== null,
    );
    const isWallClock = unixUnitOf(firstTime) !== null && !isRangeAbsolute;
    // A saved part begins later than the recording that it is from.
    this.#begin = place.frame === null || isWallClock ? place.at : startedAt;
    for (const { process } of this.#index.end()?.nodes ?? []) this.#nodes.add(process.nodeId);
  }

  header(): TapeHeader {
    return this.#index.header();
  }

  notices(): readonly string[] {
    return this.#index.notices();
  }

  get doubt(): string | null {
    return this.#index.doubt;
  }

  get isOrdered(): boolean {
    return this.#index.isOrdered;
  }

  get outline(): Outline {
    return this.#index.outline();
  }

  /** Milliseconds since 1970. */
  get begin(): number {
    return this.#begin ?? 0;
  }

  get isTooMuch(): boolean {
    return this.#kept > KEPT_MAX;
  }

  /** In order of time. */
  get items(): TimedItem[] {
    return this.#items.sort((left, right) => left.at - right.at);
  }

  /** Those that are there at some time of it. */
  get nodes(): NodeId[] {
    return [...this.#nodes].sort((left, right) => left - right);
  }

  #take(timed: TimedItem): void {
    const { at, item } = timed;
    const t = at - (this.#begin ?? at);
    if (item.type === 'process') {
      if (t <= this.#to) this.#nodes.add(item.process.nodeId);
      this.#items.push(timed);
    } else if (item.type === 'nodeGone') {
      if (t < this.#from) this.#nodes.delete(item.nodeId);
    } else if (this.#from - AROUND_MS <= t && t <= this.#to + AROUND_MS) {
      this.#kept += drawnIn(item);
      if (drawnIn(item) > 0 && !this.isTooMuch) this.#items.push(timed);
    }
  }
}

/** How many messages or operations the item has. */
function drawnIn(item: ClusterItem): number {
  if (item.type === 'operations') return item.operations.length;
  return item.type === 'event' && item.event.event.type === 'messages' ? item.event.event.messages.length : 0;
}

/** Reads the light colours from the style sheet of the built window. */
async function lightColours(rendererDir: string): Promise<(name: string) => string> {
  const assets = join(rendererDir, 'assets');
  const style = (await readdir(assets)).find((name) => name.endsWith('.css')) ?? '';
  const css = await readFile(join(assets, style), 'utf8');
  const light = /\[data-theme="?light"?\]\{([^}]*)\}/.exec(css)?.[1] ?? '';
  const colour = (name: string): string => {
    const find = (text: string) => new RegExp(`--${name}:([^;}]+)`).exec(text)?.[1];
    const value = find(light) ?? find(css) ?? 'gray';
    const other = /^var\(--([\w-]+)\)$/.exec(value)?.[1];
    return other === undefined ? value : colour(other);
  };
  return colour;
}
