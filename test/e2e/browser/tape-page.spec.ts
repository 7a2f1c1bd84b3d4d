// A recording that comes along, and a history that was checked, each as one HTML file: opened from the disk, without a server.
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@playwright/test';

const PROJECT = resolve(import.meta.dirname, '../../..');
const CLI = join(PROJECT, 'out/main/cli.js');

test('the buttons of the timeline play, stand still and step, and Messages leads to the election', async ({
  page,
}, testInfo) => {
  const output = testInfo.outputPath('page.html');
  await promisify(execFile)(process.execPath, [CLI, 'recording', 'html', 'failover', '-o', output]);
  const protocols: string[] = [];
  page.on('request', (request) => protocols.push(new URL(request.url()).protocol));
  await page.goto(pathToFileURL(output).href);
  const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
  const leader = page.locator('[data-testid^="node-"][data-role="leader"]');
  await expect(leader).toHaveAttribute('data-term', '1');
  await page.getByRole('tab', { name: 'Messages' }).click();
  // The recording opens among the messages of its failover.
  for (const key of ['Shift+ArrowLeft', 'Shift+ArrowLeft']) await page.getByTestId('timeline').press(key);
  await button('Go to the next election').click();
  await expect(page.getByText(/no messages/i)).toBeHidden();
  await expect(leader).toHaveAttribute('data-term', '2');

  const moment = page.getByTestId('moment');
  const elected = await moment.innerText();
  await button('Previous marker').click();
  await expect(moment).not.toHaveText(elected, { useInnerText: true });
  await button('Next marker').click();
  await expect(moment).toHaveText(elected, { useInnerText: true });

  await button(/^Speed/).click();
  await page.getByRole('menuitem', { name: '0.01 ×' }).click();
  await button('Play').click();
  await expect(moment).not.toHaveText(elected, { useInnerText: true });
  await button('Pause playback').click();
  await expect(button('Play')).toBeVisible();
  await expect(button('Heal all')).toHaveCount(0);
  expect(protocols.filter((protocol) => protocol !== 'file:' && protocol !== 'data:')).toEqual([]);
});

test('seven nodes and a finding fit in the smallest window', async ({ page }, testInfo) => {
  const [tape, output] = [testInfo.outputPath('seven.jsonl'), testInfo.outputPath('page.html')];
  const nodes = ['1', '2', '3', '4', '5', '6', '7'];
  const lines = nodes.map((n) => ({ t: 0, n, term: 15, role: n === '1' ? 'leader' : 'follower' }));
  const vote = (id: number, from: string) => [
    {
      t: 10 * id,
      n: from,
      send: id,
      to: '3',
      type: 'RequestVote',
      body: { term: 16 },
      fields: { Ballot: 16 },
    },
    {
      t: 10 * id + 1,
      n: '3',
      answer: id,
      body: { term: 16, voteGranted: true },
      fields: { Ok: '<b>yes</b>' },
    },
  ];
  const end = { t: 90, outcome: { result: 'passed' } };
  const rows = [{ tape: 1, title: 'TestVotes', nodes }, ...lines, ...vote(1, '2'), ...vote(2, '4'), end];
  await writeFile(tape, rows.map((line) => JSON.stringify(line)).join('\n'));
  await promisify(execFile)(process.execPath, [CLI, 'recording', 'html', tape, '-o', output]);
  await page.setViewportSize({ width: 1100, height: 700 });
  await page.goto(pathToFileURL(output).href);
  const names = page.locator('.node-name');
  await expect(names).toHaveCount(7);
  const cut = await names.evaluateAll(
    (all) => all.filter((name) => name.scrollWidth > name.clientWidth).length,
  );
  expect(cut).toBe(0);

  await expect(page.getByTestId('test')).toHaveText('TestVotes passed');
  await expect(page.getByTestId('finding')).toContainText(/voted twice.*§5\.2.*n3 voted for n2 and for n4/);
  await expect(page.getByTestId('node-3')).toHaveAttribute('data-selected', 'true');
  await expect(page.getByTestId('moment')).toContainText('0.021 s');
  const witnesses = page.getByTestId('witness');
  await expect(witnesses).toHaveText([/n2 → n3 RequestVote.*Ballot 16.*Ok <b>yes<\/b>/, /n4 → n3/]);
  await expect(witnesses.last()).toBeInViewport({ ratio: 1 });
  await witnesses.first().click();
  await expect(page.getByTestId('moment')).toContainText('0.011 s');
  await page.getByRole('button', { name: 'Table' }).click();
  await page.getByLabel('Filter by node').selectOption('n4');
  await expect(page.getByTestId('calls').getByRole('rowheader')).toHaveText([/n4 → n3/]);

  await page.goto(`${pathToFileURL(output).href}#t=0.05`);
  await expect(page.getByTestId('moment')).toContainText('0.050 s');
  await page.reload();
  await expect(page.getByTestId('moment')).toContainText('0.050 s');
});

test('the page of a checked history opens at what no order explains', async ({ page }) => {
  const folder = await mkdtemp(join(tmpdir(), 'quorumlab-page-'));
  try {
    const [history, output] = [join(folder, 'history.jsonl'), join(folder, 'page.html')];
    const read = { process: 'b', f: 'read', key: 'x' };
    const lines = [
      { process: 'a', type: 'invoke', f: 'write', key: 'x', value: 1 },
      { process: 'a', type: 'ok' },
      { ...read, type: 'invoke' },
      { ...read, type: 'ok', value: null },
    ];
    await writeFile(history, lines.map((line) => JSON.stringify(line)).join('\n'));
    const checked = promisify(execFile)(process.execPath, [CLI, 'check', history, '--html', output]);
    await expect(checked).rejects.toMatchObject({ code: 1 });
    await page.goto(pathToFileURL(output).href);
    await expect(page.getByTestId('verdict')).toContainText(/violation key "x": .* cannot be linearized/);
    const drawing = page.getByTestId('messages');
    await expect(drawing).toHaveAttribute('data-count', '2');
    await drawing.press('ArrowRight');
    await drawing.press('ArrowRight');
    await expect(page.getByTestId('message')).toContainText('b: get x → null');
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
