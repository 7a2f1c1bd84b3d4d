// Makes the files that explain a failure: of a test in either Playwright fixture, and of a run of `everyKillPoint`.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Bridge } from '../shared/contract.ts';
import type { Attachment } from './every-kill-point-types.ts';
import { readRequests, requestTable, tableExcerpt } from './request-report.ts';
import { recordingContent } from './save-recording.ts';

/** The backend of the failure's cluster, which is still running. */
export type FailureSource = Pick<Bridge, 'call'>;

export interface FailureFiles {
  attachments: Attachment[];
  /** A part of the table of requests, for a log. Empty if there was no request. */
  excerpt: string;
}

/** Each file's name starts with `subject`. Never rejects, so that the failure's own error stays the only one. */
export async function saveFailureFiles(
  backend: FailureSource,
  directory: string,
  subject: 'cluster' | 'app',
): Promise<FailureFiles> {
  const files: FailureFiles = { attachments: [], excerpt: '' };
  const fileOf = (name: string, contentType: string) => ({ name, contentType, path: join(directory, name) });
  const failed = (what: string, error: unknown): void => {
    const body = `The ${what} could not be saved. ${String(error)}`;
    files.attachments.push({ name: `${subject}-${what}`, contentType: 'text/plain', body });
  };
  try {
    const replay = fileOf(`${subject}-replay.html`, 'text/html');
    const page = await recordingContent(backend, replay.name, { withRequests: true });
    await mkdir(directory, { recursive: true });
    // Like the runner's other attachments, it follows the umask, because another account often collects the report.
    await writeFile(replay.path, page);
    files.attachments.push(replay);
  } catch (error) {
    failed('replay', error);
  }
  try {
    const list = await readRequests(backend);
    if (list.requests.length === 0) return files;
    const table = requestTable(list, (await backend.call('tape:outline', undefined)).marks);
    const requests = fileOf(`${subject}-requests.txt`, 'text/plain');
    files.excerpt = tableExcerpt(table);
    await mkdir(directory, { recursive: true });
    await writeFile(requests.path, `${table.join('\n')}\n`);
    files.attachments.push(requests);
  } catch (error) {
    failed('requests', error);
  }
  return files;
}
