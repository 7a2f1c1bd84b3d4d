// Restores a link that a mail program, a chat or an export has wrapped, escaped or surrounded with text. The checksum of
// each value shows where the value ends, and that the repair is right.
import { crc32 } from '../../engine/protocol/bytes/crc32.ts';

export const DAMAGED = 'The link is truncated or damaged. Ask its sender for the complete link.';

const ENCODINGS_MAX = 4;
/** Matches what a mail program or a chat can insert anywhere in a link. */
export const WRAPPING = /\n[>| ]+|<(?:wbr|br) ?\/?>|&nbsp;|%C2%AD|%E2%80%8B|[\s\\+\p{Cf}]/gu;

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

function unescaped(fragment: string): string {
  return decodeEscapes(fragment).replaceAll(WRAPPING, '');
}

/** Undoes the encodings of mail programs and exports, but keeps the spaces and lines. */
export function decodeEscapes(fragment: string): string {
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
  return text.replaceAll('&gt;', '>').replaceAll(/(?:\\[rn])+/g, '\n');
}

/** Returns the value whose payload starts with `start`, cut where its checksum matches, or null. */
export function findValue(text: string, start: string): string | null {
  for (const [, head = '', checksum = '', payload = ''] of text.matchAll(/(\d\.([0-9a-f]{8})\.)([\w-]+)/g)) {
    let sum = 0;
    for (let length = 1; length <= payload.length && payload.startsWith(start); length++) {
      sum = crc32(Uint8Array.of(payload.charCodeAt(length - 1)), 0, 1, sum);
      if (sum === Number.parseInt(checksum, 16)) return head + payload.slice(0, length);
    }
  }
  return null;
}
