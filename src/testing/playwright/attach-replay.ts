// Attaches the replay of a failed test to Playwright's report.
import type { TestInfo } from '@playwright/test';

/** Does nothing if the test had its expected result. Never rejects, so that the test's own error stays the only one. */
export async function attachReplay(
  testInfo: TestInfo,
  name: string,
  save: (path: string) => Promise<void>,
): Promise<void> {
  if (testInfo.status === testInfo.expectedStatus || testInfo.status === 'skipped') return;
  const path = testInfo.outputPath(`${name}.html`);
  try {
    await save(path);
    testInfo.attachments.push({ name: `${name}.html`, path, contentType: 'text/html' });
  } catch (error) {
    await testInfo.attach(name, { body: `The replay could not be saved. ${String(error)}` });
  }
}
