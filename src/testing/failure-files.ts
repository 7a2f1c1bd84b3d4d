// Makes the files that explain a failure: of a test in either Playwright fixture, and of a run of `everyKillPoint`.
import { join } from 'node:path';
import type { Attachment } from './every-kill-point-types.ts';
import type { TestCluster } from './test-cluster.ts';

/** The cluster of the failure, which is still running. */
export type FailureSource = Pick<TestCluster, 'saveRecording'>;

/** Each file's name starts with `subject`. Never rejects, so that the failure's own error stays the only one. */
export async function saveFailureFiles(
  source: FailureSource,
  directory: string,
  subject: 'cluster' | 'app',
): Promise<Attachment[]> {
  const name = `${subject}-replay`;
  const path = join(directory, `${name}.html`);
  try {
    await source.saveRecording(path);
    return [{ name: `${name}.html`, contentType: 'text/html', path }];
  } catch (error) {
    return [{ name, contentType: 'text/plain', body: `The replay could not be saved. ${String(error)}` }];
  }
}
