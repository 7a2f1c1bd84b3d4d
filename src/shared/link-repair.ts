// Restores a link that a mail program, a chat or an export has wrapped, escaped or surrounded with text. The checksum of
// each value shows where the value ends, and that the repair is right.
import { crc32 } from '../../engine/protocol/bytes/crc32.ts';

export const DAMAGED = 'The link is truncated or damaged. Ask its sender for the complete link.';

const ENCODINGS_MAX = 4;
const LINK_START = /(?<!&)(?=(?:lesson|sandbox)=)/;
/** Also matches a value that has lost its parameter name. */
const WORK_START = /(?=\bwork=)|(?<!work=)(?=\d\.[0-9a-f]{8}\.eyJ2)/;

/** Returns the fragment in its canonical form. Throws if it has a trace of work that cannot be read. */
export function repairFragment(fragment: string): string {
  const text = unescaped(fragment);
  // In base64, a JSON object starts with "ey", that of a summary with "eyJoZWFk", and the array of a sandbox with "W".
  const summary = findValue(text, 'eyJoZWFk');
  const [work, sandbox] = [findValue(text.replace(summary ?? '', ''), 'ey'), findValue(text, 'W')];
  const isCut = /&w(?:o|or|ork)?$/.test(text) || (sandbox === null && /&(?:s|st|ste|step)?$/.test(text));
  if (work === null && (isCut || /work=|\.eyJ2/.test(text))) throw new Error(DAMAGED);
  const [lesson, step] = [/lesson=([\w-]+)/, /&step=(\d+)/].map((pattern) => pattern.exec(text)?.[1]);
  if (work === null && sandbox === null && (lesson === undefined || !/[^\w&=.-]|\.$/.test(fragment)))
    return fragment;
  const parameters = Object.entries({ sandbox, summary, lesson, step, work }).filter(([, value]) => value);
  return parameters.map(([name, value]) => `${name}=${value}`).join('&');
}

/** Returns the distinct links in the texts, including damaged ones. Each key is a part of its link that identifies it. */
export function distinctLinks(texts: readonly string[]): Map<string, string> {
  const links = new Map<string, string>();
  for (const link of texts.flatMap(splitLinks)) {
    // The checksum identifies work. Other links have no detectable end, because whitespace has been removed.
    const patterns = [/work=\d\.[0-9a-f]{8}/, /sandbox=\d\.[0-9a-f]{8}/, /step=\d+(?:&w)?|&w/, /lesson=/];
    const key = patterns.map((pattern) => pattern.exec(unescaped(link))?.[0]).find(Boolean) ?? link;
    if (!links.has(key) || findValue(unescaped(link), 'ey') !== null) links.set(key, link);
  }
  return links;
}

/** Returns a text with at most one link unchanged. */
function splitLinks(text: string): string[] {
  const parts = unescaped(text).split(LINK_START);
  const links = parts.flatMap((part) => {
    // A chat shows a shortened copy beside the complete link.
    const shown = /^([\w=&.-]+?)(?:…|\.{3})/.exec(part)?.[1];
    if (
      shown &&
      parts.some(
        (other) => other.startsWith(shown) && /[\w=&.-]\w/.test(other.slice(shown.length, shown.length + 3)),
      )
    )
      return [];
    const [head = '', ...works] = part.split(WORK_START);
    if (works.length > 0) return works.map((work) => `${head}&work=${work.replace(/^work=/, '')}`);
    // The address of the next link would hide a cut in "&work".
    return /lesson=|sandbox=/.test(head) ? [head.replace(/&w.*/, '&w')] : [];
  });
  return links.length > 1 ? links : [text];
}

function unescaped(fragment: string): string {
  // Quoted-printable mail breaks lines with "=", and Proofpoint's filter writes "-" in place of "%".
  let text = fragment.includes('=3D') ? fragment.replaceAll(/=\r?\n/g, '').replaceAll('=3D', '=') : fragment;
  if (/urldefense.*\/v2\//s.test(text)) text = text.replaceAll(/-([0-9A-F]{2})/g, '%$1');
  const character = (radix: number) => (_: string, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, radix));
  for (let round = 0; round < ENCODINGS_MAX; round++) {
    text = text
      .replaceAll(/%([0-7][0-9a-f])/gi, character(16))
      .replaceAll(/(?:&#x|\\u)([0-9a-f]{2,4});?/gi, character(16))
      .replaceAll(/&#(\d{2,3});/g, character(10))
      .replaceAll('&amp;', '&');
  }
  text = text.replaceAll('&gt;', '>').replaceAll(/(?:\\[rn])+/g, '\n');
  return text.replaceAll(/\n[>| ]+|<(?:wbr|br) ?\/?>|&nbsp;|%C2%AD|%E2%80%8B|[\s\\+\p{Cf}]/gu, '');
}

/** Returns the value whose payload starts with `start`, cut where its checksum matches, or null. */
function findValue(text: string, start: string): string | null {
  for (const [, head = '', checksum = '', payload = ''] of text.matchAll(/(\d\.([0-9a-f]{8})\.)([\w-]+)/g)) {
    let sum = 0;
    for (let length = 1; length <= payload.length && payload.startsWith(start); length++) {
      sum = crc32(Uint8Array.of(payload.charCodeAt(length - 1)), 0, 1, sum);
      if (sum === Number.parseInt(checksum, 16)) return head + payload.slice(0, length);
    }
  }
  return null;
}
