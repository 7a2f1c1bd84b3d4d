// Builds the playground: one HTML file with the window, the backend in a worker, the lessons and the built-in recordings.
import { byteStringFromText, textFromByteString } from '../../engine/protocol/bytes/byte-string.ts';
import type { SearchRequest } from '../sandbox/search/types.ts';
import { inlineWindow } from './tape-page.ts';
import type { SearchMessage } from './what-if/report.ts';
import type { AnswerMessage, CallMessage, PushMessage } from './wire-messages.ts';

export interface PlaygroundLesson {
  name: string;
  /** The lesson in YAML. */
  text: string;
  /** Set for a lesson that is not built in. */
  isAdded?: true;
  /** False if the text has no solutions. */
  solutions?: boolean;
}

/** The JSON in the page's element with the id `playground`. */
export interface PlaygroundData {
  /** The worker's script. */
  worker: string;
  /** The compressed built-in recordings in base64, by file name. */
  recordings: Record<string, string>;
  /** In the page, the text of a lesson without solutions is in base64. `parsePlaygroundData` decodes it. */
  lessons: readonly PlaygroundLesson[];
  /** The fragment that applies when the address has none, without `#`. */
  start: string;
}

/** The window sends `lessons` first, which starts the cluster. A second worker receives only `search`. */
export type ToWorker =
  /** `autoplay` names the lessons to play, and is null outside autoplay. */
  | { lessons: readonly PlaygroundLesson[]; autoplay: readonly string[] | null }
  | { isPaused: boolean }
  | { search: SearchRequest }
  | { searchId: number; message: SearchMessage }
  | CallMessage;
/** The worker sends `lagMs` when its clock resumes: the total duration of its pauses. */
export type FromWorker = AnswerMessage | PushMessage | { lagMs: number } | SearchControl;

/** Asks the window to start a worker for a search and to forward its messages. A null `search` terminates it. */
export interface SearchControl {
  searchId: number;
  search: SearchRequest | null;
}

export const PLAYGROUND_DATA_TAG = '<script type="application/json" id="playground">';

interface PlaygroundOptions {
  lessons: readonly PlaygroundLesson[];
  start?: string | undefined;
}

/** Returns the page. `read` returns a text file of the built window. */
export async function playgroundPage(
  read: (name: string) => Promise<string>,
  { lessons, start = '' }: PlaygroundOptions,
): Promise<string> {
  const built: Pick<PlaygroundData, 'worker' | 'recordings'> = JSON.parse(await read('playground.json'));
  const data: PlaygroundData = {
    ...built,
    lessons: convertHandouts(lessons, base64OfText),
    start: start.replace(/^#/, ''),
  };
  // Without "<", no text can end the element or start a comment in it.
  const json = JSON.stringify(data).replaceAll('<', '\\u003c');
  const page = await inlineWindow(read, await read('index.html'));
  const script = /<script type="module">(.*?)<\/script>/s.exec(page)?.[1] ?? '';
  const policy = [
    "default-src 'none'",
    `script-src 'sha256-${await sha256(script)}'`,
    'worker-src blob:',
    "style-src 'unsafe-inline'",
    'img-src data: blob:',
    'font-src data:',
    'connect-src data: blob:',
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
  const head = page.indexOf('>', page.indexOf('<meta charset')) + 1;
  // The root comes last, so the window can detect a truncated file by its absence.
  const root = page.lastIndexOf('<div id="root">');
  return [
    page.slice(0, head),
    `\n<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    page.slice(head, root),
    `${PLAYGROUND_DATA_TAG}${json}</script>\n`,
    page.slice(root),
  ].join('');
}

/** Reads the JSON that `playgroundPage` has embedded. */
export function parsePlaygroundData(json: string): PlaygroundData {
  const data: PlaygroundData = JSON.parse(json);
  return { ...data, lessons: convertHandouts(data.lessons, textOfBase64) };
}

/** A goal's conditions can name its solution, so a search of the file must not find them. This is not encryption. */
function convertHandouts(
  lessons: readonly PlaygroundLesson[],
  convert: (text: string) => string,
): PlaygroundLesson[] {
  return lessons.map((lesson) =>
    lesson.solutions === false ? { ...lesson, text: convert(lesson.text) } : lesson,
  );
}

function base64OfText(text: string): string {
  return btoa(byteStringFromText(text));
}

function textOfBase64(base64: string): string {
  return textFromByteString(atob(base64)) ?? '';
}

// Node.js and browsers both have these globals, but this directory is compiled without the types of either.
declare const crypto: { subtle: { digest(algorithm: string, data: Uint8Array): Promise<ArrayBuffer> } };
declare function btoa(bytes: string): string;
declare function atob(base64: string): string;

async function sha256(text: string): Promise<string> {
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text));
  return btoa(String.fromCharCode(...new Uint8Array(digest)));
}
