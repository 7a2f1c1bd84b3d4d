// Links to sandboxes and lessons, on the memory host.
import { expect, onTestFinished, test } from 'vitest';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import {
  checksumOf,
  counterexampleFragment,
  decodeSandbox,
  decodeSummary,
  encodeSandbox,
  parseFragment,
} from '../../../../src/shared/link-format.ts';
import { openSandbox } from './sandbox.ts';

/** Every release must open this link with the same result. Do not change it. */
const VERSION_1 =
  '1.0fdbfea9.WzMsInRpbWVvdXQgbjEiLCJzZXR0bGUiLCJzZXQgeCBcIsOpIDxiPlwiIiwic2V0dGxlIiwia2lsbCBuMyIsInRpbWVvdXQgbjIiLCJkZWxpdmVyIG4yIG4xIl0';

const linkOf = (lines: string[], nodes = 3) =>
  encodeSandbox({ kind: 'paper', nodes, moves: lines.map((line) => ({ line, ok: true })) });

async function openWindow() {
  const { host: own } = await openSandbox();
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  return { host, view: () => host.call('cluster:view', undefined) };
}

test('a version 1 link opens with its pinned state, and its last move can be undone', async () => {
  const { host, view } = await openWindow();
  await host.call('sandbox:load', { link: VERSION_1 });
  const { nodes, step } = await view();
  const states = nodes.map(({ process, status }) =>
    process.state === 'running'
      ? [status?.raft.role, status?.raft.currentTerm, status?.raft.lastIndex]
      : null,
  );
  expect([
    states,
    step?.held.map(({ id, from, to, type }) => `${id} n${from} n${to} ${type}`),
  ]).toMatchInlineSnapshot(`
    [
      [
        [
          "follower",
          2,
          1,
        ],
        [
          "candidate",
          2,
          1,
        ],
        null,
      ],
      [
        "18 n2 n3 RequestVote",
        "19 n1 n2 RequestVoteResponse",
      ],
    ]
  `);
  expect(await host.call('link:create', undefined)).toBe(
    `sandbox=${encodeSandbox(decodeSandbox(VERSION_1))}`,
  );
  expect(await host.call('command', { command: { type: 'undo' } })).toMatchObject({
    lines: [{ text: 'Undid: deliver n2 n1' }],
  });
});

test('a link reproduces played moves, random damage, a failed move and an added node', async () => {
  const [sender, receiver] = [await openSandbox(), await openSandbox()];
  await sender.run(
    'timeout n1, settle, set a 1, play 25, set b 2, settle, member add, settle, power-cut n3, corrupt n3, fault n2 sync-lies, timeout n2',
  );
  expect((await sender.execute('at n2 set c 3')).ok).toBe(false);
  const link = (await sender.host.call('link:create', undefined)).replace('sandbox=', '');
  expect(decodeSandbox(link).moves.at(-1)).toEqual({ line: 'at n2 set c 3', ok: false });
  await receiver.host.call('sandbox:load', { link });
  expect(await receiver.state()).toEqual(await sender.state());
});

test.each([
  ['a new sandbox', 'console:execute', { line: 'sandbox' }, 'paper'],
  ['a current link', 'sandbox:load', { link: linkOf([]) }, 'paper'],
  ['a version 2 link', 'sandbox:load', { link: `2.${checksumOf('WzNd')}.WzNd` }, 'legacy-paper'],
  ['a version 1 link', 'sandbox:load', { link: VERSION_1 }, 'legacy'],
] as const)(
  '%s keeps its behavior after Reset and Undo, in its link and as a lesson',
  async (_, channel, argument, kind) => {
    const { host, view } = await openWindow();
    await host.call(channel, argument);
    for (const line of ['sandbox reset', 'timeout n1', 'settle', 'kill n1', 'undo', 'timeout n1'])
      await host.call('console:execute', { line });
    expect((await view()).step?.held[0]?.type).toBe(kind === 'legacy' ? 'Heartbeat' : 'AppendEntries');
    const copy = await host.call('link:create', undefined);
    expect(decodeSandbox(copy.replace('sandbox=', '')).kind).toBe(kind);
    expect(await host.call('lesson:draft', undefined)).toContain(`sandbox: ${kind}`);
  },
);

test('a link and a lesson made from a typed bulk-set of compact JSON keep its keys', async () => {
  const { host, view } = await openWindow();
  for (const line of ['sandbox', 'timeout n1', 'settle', 'bulk-set {"next":"/list?page=2"}', 'settle'])
    await host.call('console:execute', { line });
  expect(await host.call('lesson:draft', undefined)).toContain('bulk-set {"next":"/list?page=2"}');
  const [, link] = (await host.call('link:create', undefined)).split('sandbox=');
  await host.call('sandbox:load', { link });
  for (const line of ['get next', 'settle']) await host.call('console:execute', { line });
  expect((await view()).step?.requests.at(-1)?.result).toEqual({ kind: 'ok', text: '"/list?page=2"' });
});

test('a jump after a link shows the view that the sender had at that move', async () => {
  const [sender, receiver] = [await openSandbox(), await openSandbox()];
  await sender.run('timeout n1, settle, set x 1, deliver all, kill n3, settle, get x');
  const link = (await sender.host.call('link:create', undefined)).replace('sandbox=', '');
  await receiver.host.call('sandbox:load', { link });
  for (let move = 0; move <= 7; move++) {
    for (const { run } of [sender, receiver]) await run(`jump ${move}`);
    expect((await receiver.view()).step).toEqual((await sender.view()).step);
  }
});

test('a long link reports its progress and can be canceled', async () => {
  const { host, view } = await openWindow();
  const { clusterId } = await view();
  const loading = host.call('sandbox:load', {
    link: linkOf(Array(1000).fill(['timeout n1', 'settle']).flat()),
  });
  const progress = () => host.call('sandbox:progress', undefined);
  await expect
    .poll(async () => (await progress())?.done, { interval: 1, timeout: 20_000 })
    .toBeGreaterThan(0);
  await host.call('sandbox:cancel', undefined);
  await loading;
  expect([await progress(), (await view()).clusterId]).toEqual([null, clusterId]);
});

test('every truncation of a link is detected', () => {
  for (let length = 0; length < VERSION_1.length; length++)
    expect(() => decodeSandbox(VERSION_1.slice(0, length))).toThrow('truncated or damaged');
});

test('a link keeps a rejected request that changed nothing, and its sandbox keeps no later one', async () => {
  const { host, view } = await openWindow();
  const line = 'at n1 set x 1';
  const moves = [
    { line: 'rule forwarding on', ok: true },
    { line, ok: false },
  ];
  await host.call('sandbox:load', { link: encodeSandbox({ kind: 'paper', nodes: 3, moves }) });
  expect(await host.call('console:execute', { line })).toMatchObject({ ok: false });
  expect((await view()).step?.moves?.count).toBe(2);
});

test('a link beyond the limits or of another version is rejected', () => {
  expect(() => decodeSandbox(`5${VERSION_1.slice(1)}`)).toThrow('format version 5');
  expect(() => decodeSandbox(VERSION_1.padEnd(64_001, 'A'))).toThrow('longer than');
  expect(() => decodeSandbox(linkOf([], 99))).toThrow('99 nodes');
  expect(() => decodeSandbox(linkOf(Array(2001).fill('heal')))).toThrow('2001 moves');
  expect(() => linkOf([`set x ${'y'.repeat(64_000)}`])).toThrow('Undo long moves');
});

test('a wrapped link keeps the summary of its counterexample, and opens without a cut one', () => {
  const summary = {
    headline: 'Unsafe',
    verdict: 'unsafe',
    detail: 'é',
    settings: '',
    setupMoves: 1,
    steps: [],
  };
  const fragment = counterexampleFragment({ ...summary, link: VERSION_1 });
  const target = parseFragment(fragment.replace(/.{60}/g, '$&<br>\n&gt; '));
  expect([target.link, target.work, decodeSummary(target.summary)]).toEqual([VERSION_1, undefined, summary]);
  expect(parseFragment(fragment.slice(0, -9))).toEqual({ kind: 'sandbox', link: VERSION_1 });
});

test('a fragment names a lesson, a sandbox or nothing', () => {
  expect(parseFragment('#embed&lesson=figure-8&step=3')).toEqual({
    kind: 'lesson',
    name: 'figure-8',
    step: 3,
  });
  expect(parseFragment('#embed=1')).toBeNull();
  expect(() => parseFragment('#sandb')).toThrow('neither a lesson nor a sandbox');
  expect(() => parseFragment('lesson=figure-8&step=x')).toThrow('must be a number');
});

test.each([
  ['play 100', 'only sandbox moves'],
  ['sandbox 7', 'only sandbox moves'],
  ['undo', 'only sandbox moves'],
  ['deliver 99', '99'],
])('a link with "%s" is rejected, and no part of it is shown', async (line, reason) => {
  const { host, view } = await openWindow();
  const loading = host.call('sandbox:load', { link: linkOf(['timeout n1', line]) });
  await expect(loading).rejects.toThrow(new RegExp(`^Move 2, "${line}", cannot be replayed: .*${reason}`));
  expect((await view()).step?.moves?.count).toBe(0);
});

test('a lesson opens at a step with the earlier questions unanswered, and another link replaces it', async () => {
  const { host, view } = await openWindow();
  await host.call('lesson:start', { name: 'figure-8', step: 8 });
  expect(await host.call('link:create', undefined)).toBe('lesson=figure-8&step=8');
  const questions = (await view()).lesson?.lines.filter((line) => line.kind === 'question') ?? [];
  expect(new Set(questions.map(({ chosen }) => chosen))).toEqual(new Set([null]));
  await host.call('lesson:back', undefined);
  expect((await view()).lesson?.stop?.number).toBe(7);
  await expect(host.call('lesson:start', { name: 'figure-8', step: 999, replace: true })).rejects.toThrow(
    'no step 999',
  );
  await host.call('lesson:start', { name: 'first-election', replace: true });
  expect((await view()).lesson?.name).toBe('first-election');
  await host.call('sandbox:load', { link: VERSION_1 });
  expect((await view()).lesson).toBeNull();
});
