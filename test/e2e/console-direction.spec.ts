// The order in which the console draws right-to-left text. Only a real layout engine shows it.
import { expect, type Locator } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

const KEY = 'מפתח';
const FIRST_WORD = 'שלום';
const SECOND_WORD = 'עולם';
/** The key comes first, and the value reads from right to left. */
const LEFT_TO_RIGHT = [KEY, SECOND_WORD, FIRST_WORD];

/** Returns the three words, sorted by the left edge of their first occurrence in `row`. */
function drawnOrder(row: Locator): Promise<string[]> {
  return row.evaluate(
    (element, words) => {
      // A wrapped row has no single horizontal order.
      element.style.whiteSpace = 'pre';
      const leftEdge = (word) => {
        const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
        while (!walker.nextNode().textContent.includes(word));
        const start = walker.currentNode.textContent.indexOf(word);
        const range = document.createRange();
        range.setStart(walker.currentNode, start);
        range.setEnd(walker.currentNode, start + word.length);
        return range.getBoundingClientRect().left;
      };
      return words.toSorted((one, other) => leftEdge(one) - leftEdge(other));
    },
    [KEY, FIRST_WORD, SECOND_WORD],
  );
}

test('a right-to-left key is left of its value, whose words keep their order', async ({ window }) => {
  const panel = new PanelPage(window);
  const prompt = window.getByTestId('console-input');
  const rows = window.getByTestId('console-output').locator('[data-tone="table"]', { hasText: FIRST_WORD });
  await panel.ready();
  await panel.run(`watch ${KEY}`);
  await panel.run(`set ${KEY} "${FIRST_WORD} ${SECOND_WORD}"`);
  await panel.run(`scan ${KEY}`);
  await panel.run(`mget ${KEY} absent`);
  await expect(rows).toHaveCount(3);
  for (const row of await rows.all()) expect(await drawnOrder(row)).toEqual(LEFT_TO_RIGHT);

  await test.step('in a truncated row', async () => {
    await panel.run('unwatch');
    await prompt.fill(`set ${KEY} "${FIRST_WORD} ${SECOND_WORD} ${'א'.repeat(6000)}"`);
    await prompt.press('Enter');
    await panel.run(`scan ${KEY}`);
    expect(await drawnOrder(rows.filter({ hasText: 'more characters' }))).toEqual(LEFT_TO_RIGHT);
  });

  await test.step('beside the prompt', async () => {
    await panel.run(`mget ${KEY} absent`);
    await panel.tab('Overview').click();
    const reply = window.getByTestId('console-reply');
    await expect(reply).toContainText(FIRST_WORD);
    expect(await drawnOrder(reply)).toEqual(LEFT_TO_RIGHT);
  });
});
