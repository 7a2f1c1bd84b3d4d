// Attaches the files of a failure to Playwright's report.
import type { TestInfo } from '@playwright/test';
import type { Attachment } from '../every-kill-point-types.ts';
import { type FailureSource, saveFailureFiles } from '../failure-files.ts';

export function hasFailed({ status, expectedStatus }: TestInfo): boolean {
  return status !== expectedStatus && status !== 'skipped';
}

/** Unlike `testInfo.attach`, this does not copy a file, so it keeps its name. */
export function attach(testInfo: TestInfo, attachments: readonly Attachment[]): void {
  for (const file of attachments)
    testInfo.attachments.push('body' in file ? { ...file, body: Buffer.from(file.body) } : file);
}

/** Does nothing if the test had its expected result. */
export async function attachFailureFiles(
  testInfo: TestInfo,
  source: FailureSource,
  subject: 'cluster' | 'app',
): Promise<void> {
  if (!hasFailed(testInfo)) return;
  const { attachments, excerpt } = await saveFailureFiles(source, testInfo.outputPath(), subject);
  attach(testInfo, attachments);
  // Reporters print only the path of a file, and only the start of a text.
  if (excerpt !== '') process.stdout.write(`Requests of "${testInfo.title}":\n${excerpt}\n`);
}
