// The window as a Playwright test sees it, in a browser or in the desktop app.
import { expect, type Locator, type Page } from '@playwright/test';

/** A command such as `heal` or `member add` waits for nodes to start. */
const REPLY_MS_MAX = 60_000;

/** Unlike `getByTestId`, this does not depend on the project's `testIdAttribute`. */
function byTestId(page: Page, testId: string): Locator {
  return page.locator(`[data-testid="${testId}"]`);
}

export class QuorumlabWindow {
  readonly page: Page;
  /** The state of the cluster. Its text is `Healthy` when there is no fault. */
  readonly health: Locator;
  /** The result of the last fault, with its verdicts. */
  readonly result: Locator;

  constructor(page: Page) {
    this.page = page;
    this.health = byTestId(page, 'health');
    this.result = byTestId(page, 'experiment');
  }

  /** Returns the card of a node, which has the attributes `data-state`, `data-role` and `data-term`. */
  node(nodeId: number): Locator {
    return byTestId(this.page, `node-${nodeId}`);
  }

  /**
   * Opens the Console tab, types a command and confirms it if the window asks. Resolves to the text of the reply, also if
   * that is an error.
   */
  async run(line: string): Promise<string> {
    if (line.trim() === '' || /[\r\n]/.test(line))
      throw new TypeError(`run() needs one command on one line, not ${JSON.stringify(line)}`);
    const { page } = this;
    const output = byTestId(page, 'console-output');
    if (!(await output.isVisible())) await page.getByRole('tab', { name: 'Console', exact: true }).click();
    await output.waitFor();
    // An entry with a negative ID continues a watch, and can follow any reply.
    const commands = output.locator('[data-entry]:not([data-entry^="-"])');
    const lastId = await commands.evaluateAll((entries) => entries.at(-1)?.getAttribute('data-entry') ?? '');
    const prompt = byTestId(page, 'console-input');
    await prompt.fill(line);
    await prompt.press('Enter');
    // This command removes all entries, and has no reply.
    if (line.trim().toLowerCase() === 'clear') {
      await expect(commands).toHaveCount(0, { timeout: REPLY_MS_MAX });
      return '';
    }
    const answered = commands
      .last()
      .and(output.locator(`:not([data-entry="${lastId}"], [data-ok="pending"])`));
    const confirm = page.getByRole('alertdialog').getByRole('button').last();
    await expect(answered.or(confirm).first(), `the reply to "${line}"`).toBeAttached({
      timeout: REPLY_MS_MAX,
    });
    if (await confirm.isVisible()) await confirm.click();
    await answered.waitFor({ timeout: REPLY_MS_MAX });
    return (await answered.locator('[data-tone]').allTextContents()).join('\n');
  }
}
