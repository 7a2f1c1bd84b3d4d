// Finds the links in a class list, a mail or an export, each with the text before it as its label.
import { decodeEscapes, findValue, WRAPPING } from './link-repair.ts';

export interface ListedLink {
  /** The argument of `parseFragment`. It may be damaged. */
  text: string;
  /** The part of the link that best identifies it. */
  key: string;
  /** Empty if no text precedes the link. */
  label: string;
}

const LABEL_CHARS_MAX = 100;
/** The start of a fragment, or of work that has lost the rest of its link. */
const FRAGMENT_START = /(?:lesson|sandbox)=|work=|\d\.[0-9a-f]{8}\.eyJ2/;
/** The part of a text that can belong to the fragment at its start, which has one lesson or sandbox and one work. */
const ONE_FRAGMENT = /^.(?:(?!lesson=|sandbox=|work=).)*(?:(?<=&)work=(?:(?!lesson=|sandbox=|work=).)*)?/s;
/** The characters of a fragment, including further lines that are too long to be a label. */
const WRAPPED_FRAGMENT = /^[\w&=.-]*(?:\s*\n[>| ]*[\w&=.-]{20,}(?=\s|$))*/;
/** The address before a fragment, from its last scheme. */
const ADDRESS = /(?:https?|file):\/\/(?:(?!:\/\/)[^"<>])*$/;
const LAST_WORD = /[^\s,;"'<>()[\]|]*$/;
const HTML_TAG = /<\/?(?:a|div|li|p|td|tr)(?![^\s>])[^>]*>?/g;
/** From the first to the last letter or digit, with a bracket that closes at its end. */
const LABEL = /[\p{L}\p{N}](?:.*[\p{L}\p{M}\p{N}])?(?:(?<=\([^)]*)\)|(?<=<[^>]*)>)?/u;
const KEYS = [/work=\d\.[0-9a-f]{8}/, /sandbox=\d\.[0-9a-f]{8}/, /lesson=[\w-]*/];

/** A text without a link is returned as one link, so that its error is reported. */
export function listLinks(text: string): ListedLink[] {
  const source = new Unwrapped(decodeEscapes(text));
  const { joined } = source;
  const links: ListedLink[] = [];
  for (let end = 0; FRAGMENT_START.test(joined.slice(end)); ) {
    const start = end + joined.slice(end).search(FRAGMENT_START);
    const address = ADDRESS.exec(joined.slice(end, start))?.[0] ?? '';
    const before = source.between(end, start - address.length);
    const label = labelIn(address === '' ? before.replace(LAST_WORD, '') : before, end > 0);
    const fragment = fragmentAt(source, start);
    const link = { text: fragment, key: keyOf(fragment), label };
    const last = links.at(-1);
    if (last === undefined || label !== '' || !isRepetition(last, link, !before.includes('\n')))
      links.push(link);
    else if (fragment.length > last.text.length) links[links.length - 1] = { ...link, label: last.label };
    end = start + fragment.length;
  }
  if (links.length > 1 || links[0]?.key.startsWith('work=')) return links;
  // Nothing marks the end of a wrapped link without work, so the repair gets the whole text.
  return [{ key: '', label: '', ...links[0], text }];
}

/** A text without the spaces and line breaks that may have been inserted into its links. */
class Unwrapped {
  readonly joined: string;
  readonly #original: string;
  /** The position in the original of each character of `joined`. */
  readonly #positions: number[] = [];

  constructor(original: string) {
    this.#original = original;
    this.joined = original.replaceAll(WRAPPING, '');
    let next = 0;
    for (const { index, 0: gap } of [...original.matchAll(WRAPPING), { index: original.length, 0: '' }]) {
      while (next < index) this.#positions.push(next++);
      next += gap.length;
    }
  }

  /** Returns the original of `joined.slice(from, to)`, with the wrapping on both sides. */
  between(from: number, to: number): string {
    return this.#original.slice((this.#positions[from - 1] ?? -1) + 1, this.#positions[to]);
  }
}

/** The checksum shows where intact work ends. Any other fragment ends with its last line. */
function fragmentAt(source: Unwrapped, start: number): string {
  const rest = ONE_FRAGMENT.exec(source.joined.slice(start))?.[0] ?? '';
  const workAt = Math.max(0, rest.indexOf('work='));
  const work = findValue(rest.slice(workAt), 'eyJ2');
  if (work !== null) return rest.slice(0, rest.indexOf(work, workAt) + work.length);
  const lines = source.between(start + workAt + 1, start + rest.length);
  return rest.slice(0, workAt + 1) + WRAPPED_FRAGMENT.exec(lines)?.[0].replaceAll(WRAPPING, '');
}

function keyOf(fragment: string): string {
  return KEYS.map((pattern) => pattern.exec(fragment)?.[0]).find(Boolean) ?? fragment.slice(0, 20);
}

/** Returns the last line with text. The rest of the previous link's line belongs to that link. */
function labelIn(before: string, followsLink: boolean): string {
  const lines = before.replaceAll(HTML_TAG, ' ').replaceAll('"', '').split('\n');
  const own = followsLink && lines.length > 1 ? lines.slice(1) : lines;
  const label = own.map((line) => LABEL.exec(line)?.[0]).findLast(Boolean);
  return (label ?? '').replaceAll(/\s+/g, ' ').slice(-LABEL_CHARS_MAX);
}

/** A chat or a page shows a link, perhaps shortened, beside its target, and a reply can quote the start of it. */
function isRepetition(first: ListedLink, second: ListedLink, isSameLine: boolean): boolean {
  const [short = '', long = ''] = [first, second]
    .map(({ text }) => text.replace(/\.+$/, ''))
    .sort((left, right) => left.length - right.length);
  if (!long.startsWith(short)) return false;
  return isSameLine || (short !== long && first.key === second.key && first.key.startsWith('work='));
}
