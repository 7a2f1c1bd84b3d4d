// Step mode in the desktop app, driven by clicks, and the motion of its messages.
import { expect, type Page } from '@playwright/test';
import { test } from './fixtures.ts';
import { PanelPage } from './panel-page.ts';

/** Checks that a settle plays its rounds in order, and that a key skips to the end. */
async function expectMotion(window: Page): Promise<void> {
  const panel = new PanelPage(window);
  const run = (line: string) =>
    window.evaluate(
      (text) => Reflect.get(globalThis, 'quorumlab').call('console:execute', { line: text }),
      line,
    );
  await window.emulateMedia({ reducedMotion: 'no-preference' });
  await panel.button('Time out n1').click();
  await expect(window.getByTestId('held-label')).toHaveCount(2);
  const headline = window.getByTestId('step-outcome');

  // The page records each picture, so the test does not depend on when it looks.
  const pictures = await window.evaluateHandle(() => {
    const seen = new Set<string>();
    new MutationObserver(() => {
      const moving = [...document.querySelectorAll('[data-motion="delivered"]')];
      if (!moving.some((label) => label.getAnimations().length > 0)) return;
      const kind = document.querySelector('[data-testid="step-outcome"]')?.getAttribute('data-kind');
      const leaders = document.querySelectorAll('.topology-stage > [data-role="leader"]').length;
      seen.add(
        `${moving.map(({ textContent }) => textContent).join()}; headline ${kind}; ${leaders} leaders`,
      );
    }).observe(document.body, { subtree: true, attributeFilter: ['data-motion'] });
    return seen;
  });
  await run('settle');
  await expect(headline).toContainText('became the leader of term 1');
  await expect(panel.node(1)).toHaveAttribute('data-role', 'leader');
  expect(await pictures.evaluate((seen) => [...seen].slice(0, 2))).toEqual([
    'RequestVote,RequestVote; headline other; 0 leaders',
    'Vote granted,Vote granted; headline vote; 0 leaders',
  ]);

  const headlinesAfterKey = await headline.evaluateHandle(() => {
    const seen: string[] = [];
    const observer = new MutationObserver(() =>
      seen.push(document.querySelector('[data-testid="step-outcome"]')?.textContent ?? ''),
    );
    const observe = () =>
      observer.observe(document.body, { subtree: true, childList: true, characterData: true });
    addEventListener('keydown', observe, { capture: true, once: true });
    return seen;
  });
  for (let value = 1; value <= 6; value++) for (const line of [`set x ${value}`, 'settle']) await run(line);
  await expect(window.locator('[data-motion]').first()).toBeAttached();
  await window.keyboard.press('Escape');
  await expect(headline).toContainText('n1 committed entry 6.');
  await expect(window.getByTestId('held-label')).toHaveCount(0);
  expect((await headlinesAfterKey.jsonValue()).join()).not.toMatch(/committed entry [1-4]/);
  await window.emulateMedia({ reducedMotion: 'reduce' });
}

test('a sandbox elects, writes, reads, undoes and plays without the console', async ({ window }) => {
  const panel = new PanelPage(window);
  await panel.ready();
  await panel.chooseFrom('More actions', 'Open a sandbox', '3 nodes');
  const health = window.getByTestId('health');
  const messages = window.getByTestId('held-message');
  await expect(health).toHaveText('Stepping: 0 messages in flight');
  await expect(
    window.getByTestId('sandbox').getByRole('switch', { name: 'One vote per term' }),
  ).toBeChecked();
  await expect(panel.button('Kill leader')).toHaveCount(0);

  await test.step('messages move', () => expectMotion(window));
  await window.getByRole('slider', { name: 'Speed' }).press('End');
  await panel.button('Reset sandbox').click();
  await expect(panel.node(1)).toHaveAttribute('data-term', '0');

  await panel.button('Time out n1').click();
  await expect(panel.node(1)).toHaveAttribute('data-role', 'candidate');
  await expect(health).toHaveText('Stepping: 2 messages in flight');
  await expect(messages).toHaveText([/RequestVote n1 → n2.*term 1.*lastLogIndex 0/, /RequestVote n1 → n3/]);

  await window.getByRole('button', { name: /^Drop .* n1 → n3/ }).click();
  await expect(messages).toHaveCount(1);
  await messages.getByRole('button', { name: /^Deliver/ }).click();
  await expect(panel.node(2)).toContainText(/Voted for\s*n1/);
  await expect(window.getByTestId('step-outcome')).toContainText(/n2 voted for n1.*§5\.2/);
  await expect(messages).toHaveText([/Vote reply n2 → n1.*voteGranted true/]);
  await expect(panel.node(1)).toHaveAttribute('data-role', 'candidate');

  await window.getByTestId('held-label').click();
  await expect(panel.node(1)).toHaveAttribute('data-role', 'leader');
  await expect(panel.node(3)).toHaveAttribute('data-term', '0');
  await panel.button('Settle').click();
  await expect(panel.node(3)).toHaveAttribute('data-term', '1');
  await expect(health).toHaveText('Stepping: 0 messages in flight');

  const entry = (nodeId: number) => window.getByTestId(`log-${nodeId}`).getByRole('button');
  const request = window.getByTestId('request').last();
  await panel.button('Write to n1').click();
  await expect(request).toHaveText('x←1 waiting for n1');
  await expect(entry(1)).toHaveAccessibleName('n1, entry 1: term 1, x←1, not known to be committed');
  await expect(window.getByTestId('log-2')).toContainText('matchIndex 0');
  expect(await panel.barriers()).toEqual([]);
  await panel.button('Settle').click();
  await expect(request).toHaveText('x←1 OK from n1');
  await expect(entry(1)).toHaveAttribute('data-committed', 'true');
  await expect(window.getByTestId('log-2')).toContainText('matchIndex 1, nextIndex 2');

  await window.keyboard.press('ControlOrMeta+z');
  await expect(entry(2)).toHaveCount(0);
  await expect(request).toHaveText('x←1 waiting for n1');
  await window.keyboard.press('ControlOrMeta+Shift+z');
  await expect(entry(2)).toHaveCount(1);
  await panel.button('Undo').click();
  await expect(entry(2)).toHaveCount(0);
  await panel.button('Redo').click();
  await expect(entry(2)).toHaveCount(1);

  await panel.button('Read from n1').click();
  await expect(request).toHaveText('Read x waiting for n1');
  await panel.button('Play').click();
  await expect(request).toHaveText('Read x "1" from n1');
  await panel.button('Pause').click();
  await expect(panel.button('Save as lesson')).toBeEnabled();

  await window.getByRole('switch', { name: 'Confirm leadership on reads' }).click();
  await panel.button('Write to n1').click();
  await expect(request).toHaveText('x←2 waiting for n1');
  await panel.button('Read from n1').click();
  await expect(request).toHaveText('Read x "1" from n1');

  await panel.button('Source of One vote per term').click();
  await expect(window.getByRole('dialog').locator('pre')).toHaveText(/^function mayVoteFor\(.*\}$/s);
  await window.keyboard.press('Escape');

  await panel.button('Close sandbox').click();
  await expect(health).toHaveText(/Healthy/);
});
