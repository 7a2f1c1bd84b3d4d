// Makes one HTML page of the built window and a tape. The window finds the tape by the element with the id `tape` (see
// page-tape.ts of the renderer).

/** Of the compressed tape: browsers do not accept longer data URLs. */
export const PAGE_TAPE_BYTES_MAX = 256 * 1024 * 1024;

/** The window's script and all of its chunks in one file, which the build writes next to index.html. */
const PAGE_SCRIPT = 'page.js';

/** Returns the text that identifies a page of the recording with this name. */
export function tapeLinkStart(title: string): string {
  return `<link id="tape" title="${title.replaceAll(/["&<>]/g, '')}"`;
}

export interface PageRecording {
  title: string;
  /** The address of the compressed recording. */
  href: string;
  /** The Unix time in milliseconds at which the page opens. By default, the window chooses the moment. */
  opensAt?: number | undefined;
}

/** `read` returns a text file of the built window. */
export async function tapePage(
  read: (name: string) => Promise<string>,
  { title, href, opensAt }: PageRecording,
): Promise<string> {
  const moment = opensAt === undefined ? '' : ` data-opens-at="${opensAt}"`;
  const link = `${tapeLinkStart(title)} href="${href}"${moment}>`;
  const page = (await read('index.html'))
    // On a telephone the whole window is shown, to be zoomed into.
    .replace('width=device-width, initial-scale=1', 'width=1100')
    .replace('</head>', () => `${link}\n</head>`);
  return inlineWindow(read, page);
}

/** Replaces the references to the window's script, style sheet and icon in `template` with their contents. */
export async function inlineWindow(
  read: (name: string) => Promise<string>,
  template: string,
): Promise<string> {
  let page = template;
  const tags = [
    { tag: /<script [^>]*src="\.\/([^"]+)"[^>]*><\/script>/, inline: scriptOf, file: PAGE_SCRIPT },
    {
      tag: /<link rel="stylesheet"[^>]*href="\.\/([^"]+)"[^>]*>/,
      inline: (text: string) => `<style>${text}</style>`,
    },
    { tag: /<link rel="icon"[^>]*href="\.\/([^"]+)"[^>]*>/, inline: iconOf },
  ];
  for (const { tag, inline, file } of tags) {
    const found = tag.exec(page);
    if (found?.[1] === undefined)
      throw new Error(`the page template has no ${tag}; rebuild or reinstall Quorumlab`);
    const text = inline(await read(file ?? found[1]));
    page = page.replace(tag, () => text);
  }
  return page;
}

/** The compressed tape in such a page, in base64; null for any other text. */
export function tapeInPage(page: string): string | null {
  const link = /<link id="tape" title="[^"]*" href="data:[^",]*;base64,/.exec(page);
  if (link === null) return null;
  const start = link.index + link[0].length;
  return page.slice(start, page.indexOf('"', start));
}

/** The text of a script element must not have anything that looks like its end. */
function scriptOf(text: string): string {
  const safe = text.replaceAll('</script', '<\\/script').replaceAll('<!--', '<\\!--');
  return `<script type="module">${safe}</script>`;
}

function iconOf(svg: string): string {
  return `<link rel="icon" href="data:image/svg+xml,${encodeURIComponent(svg)}">`;
}
