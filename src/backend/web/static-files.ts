// Reads the window's files for the desktop app and the browser host. Never returns a file outside of their folder.
import { readFile, realpath } from 'node:fs/promises';
import { extname, join, sep } from 'node:path';

export interface StaticAnswer {
  status: 200 | 400 | 404;
  headers: Record<string, string>;
  body: Uint8Array<ArrayBuffer>;
}

const TYPES: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
};

/**
 * The content security policy of the window: it may load only its own files and connect to its own host, and no inline script
 * runs. Inline styles are allowed, because the libraries for dialogs, scrolling and notices add style elements.
 */
export function contentSecurityPolicy(connectSources: readonly string[]): string {
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self' data:",
    "font-src 'self' data:",
    `connect-src ${["'self'", ...connectSources].join(' ')}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
}

/** `urlPath` is the path of the request, still encoded and without the query. Never throws. */
export async function staticFile(rootDir: string, urlPath: string): Promise<StaticAnswer> {
  let path: string;
  try {
    path = decodeURIComponent(urlPath);
  } catch {
    return refusal(400, 'This path is not properly encoded.');
  }
  if (path.includes('\0') || path.includes('\\'))
    return refusal(400, 'The path contains an invalid character.');
  if (path.split('/').some((part) => part === '..' || part === '.')) return refusal(404, 'File not found.');
  try {
    const root = await realpath(rootDir);
    // `realpath` follows links, so that a link cannot lead out of the folder.
    const file = await realpath(join(root, path.endsWith('/') ? `${path}index.html` : path));
    if (!file.startsWith(root + sep)) return refusal(404, 'File not found.');
    const body = await readFile(file);
    return { status: 200, headers: headersFor(file), body: new Uint8Array(body) };
  } catch {
    return refusal(404, 'File not found.');
  }
}

function headersFor(file: string): Record<string, string> {
  const extension = extname(file);
  return {
    'Content-Type': TYPES[extension] ?? 'application/octet-stream',
    'X-Content-Type-Options': 'nosniff',
    // Built scripts and styles have a hash in their names, so they never change. The page has none.
    'Cache-Control': extension === '.js' || extension === '.css' ? 'max-age=31536000, immutable' : 'no-store',
  };
}

function refusal(status: 400 | 404, text: string): StaticAnswer {
  const headers = { 'Content-Type': 'text/plain; charset=utf-8', 'X-Content-Type-Options': 'nosniff' };
  return { status, headers, body: new TextEncoder().encode(`${text}\n`) };
}
