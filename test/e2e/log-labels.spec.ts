// The index labels above the logs, in the real font. Recordings provide indexes that a cluster would take hours to reach.
import { expect, type Page } from '@playwright/test';
import { killed, START, statusItem, viewAfter } from '../src/renderer/sample-view.ts';
import { test } from './fixtures.ts';

/** Returns a recording of twelve terms of ten entries each, from `index`. A node that is down makes the logs the subject. */
function recordingOf(index: number, isDown: boolean): string {
  const logTerms = Array.from({ length: 12 }, (_, at) => [index + 10 * at, at + 1] as const);
  const lastIndex = index + 119;
  const raft = {
    logTerms,
    firstIndex: index,
    lastIndex,
    commitIndex: lastIndex,
    currentTerm: 12,
    lastLogTerm: 12,
  };
  const frame = viewAfter(
    ...[1, 2, 3].map((id) => statusItem(id, { raft: { ...raft, role: id === 1 ? 'leader' : 'follower' } })),
    ...(isDown ? [{ type: 'process', process: killed(3, START + 1) } as const] : []),
  );
  const header = { tape: 1, nodes: ['1', '2', '3'], startedAt: START, source: 'quorumlab' };
  return `${JSON.stringify(header)}\n${JSON.stringify({ t: 0, frame })}\n`;
}

/** Returns the edges of the ruler's texts, in units of the drawing's font size. */
function labelsEm(page: Page): Promise<{ left: number; right: number }[]> {
  return page.getByTestId('log').evaluate((log) => {
    const fontSize = Number.parseFloat(getComputedStyle(log).fontSize);
    return [...log.querySelectorAll('.logs-ruler > span')].map((label) => {
      const range = document.createRange();
      range.selectNodeContents(label);
      const { left, right } = range.getBoundingClientRect();
      return { left: left / fontSize, right: right / fontSize };
    });
  });
}

/** At these sizes, the logs are drawn compactly, in full, and with the commit index in the ruler. */
const FORMS = [
  { isDown: false, height: 900, firstLabel: 'index' },
  { isDown: true, height: 900, firstLabel: 'index' },
  { isDown: true, height: 560, firstLabel: 'committed' },
];

test('the index labels stay apart up to nine digits, and leave no room for another run', async ({
  window,
}) => {
  for (const { isDown, height, firstLabel } of FORMS) {
    await window.setViewportSize({ width: 1400, height });
    for (const digits of [4, 5, 6, 7, 9]) {
      const index = 8 * 10 ** (digits - 1);
      const dataTransfer = await window.evaluateHandle(
        (content) => {
          const transfer = new DataTransfer();
          transfer.items.add(new File([content], 'long.tape.jsonl'));
          return transfer;
        },
        recordingOf(index, isDown),
      );
      await window.dispatchEvent('body', 'drop', { dataTransfer });
      await expect(window.getByRole('slider', { name: 'Entry' })).toHaveAttribute(
        'aria-valuemax',
        `${index + 119}`,
      );
      await expect(window.getByTestId('log')).toHaveAttribute('data-compact', `${!isDown}`);
      await expect(window.locator('.logs-ruler').first()).toContainText(firstLabel);
      await expect(async () => {
        const labels = await labelsEm(window);
        const gaps = labels.slice(1).map(({ left }, at) => left - labels[at].right);
        expect(Math.min(...gaps)).toBeGreaterThan(0.4);
        // The first run is a snapshot, whose column is wider than its label.
        const runs = labels.slice(2, -1);
        const spare = runs.length * (gaps.at(-2) - 0.5);
        expect(spare).toBeLessThan(runs[0].right - runs[0].left + 0.5);
      }, `${digits} digits`).toPass({ timeout: 30_000 });
    }
  }
});
