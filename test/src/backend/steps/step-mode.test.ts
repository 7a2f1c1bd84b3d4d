// Step mode and the sandbox through the window's calls, on the memory host.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DEFAULT_RULES } from '../../../../engine/protocol/control/stepping.ts';
import { leaderOf } from '../../../../src/analysis/model/leader.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { wallClockMs } from '../../../../src/cluster/local/wall-clock.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { eventually } from '../../../support/wait-until.ts';
import { openMemoryBackend } from '../memory-launches.ts';

let host: ReturnType<typeof createSwitchableHost>;
const results = new Map<number | undefined, string>();

beforeAll(async () => {
  const own = await openMemoryBackend();
  host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  host.onBatch(({ items }) => {
    for (const item of items) if (item.type === 'watch') results.set(item.watchId, textOf(item));
  });
  await own.started;
  await eventually('a node leads', async () => leaderOf(await view()));
});

afterAll(() => host.close());

const view = () => host.call('cluster:view', undefined);
const execute = (line: string) => host.call('console:execute', { line, confirmed: true });
const textOf = ({ lines }: { lines: readonly { text: string }[] }) =>
  lines.map(({ text }) => text).join('\n');
const lastIndexes = async () => (await view()).nodes.map(({ status }) => status?.raft.lastIndex);

/** Runs the commands, which are separated by commas, and returns the last reply. */
async function run(script: string): Promise<string> {
  let text = '';
  for (const line of script.split(', ')) {
    const reply = await execute(line);
    text = textOf(reply);
    if (!reply.ok) throw new Error(text);
  }
  return text;
}

describe("the user's cluster", () => {
  it.each([
    ['deliver 1', 'Step mode is off'],
    ['messages', 'Step mode is off'],
    ['rule one-vote off', 'only in a sandbox'],
    ['undo', 'only in a sandbox'],
    ['play 0', 'from 1 to 2000'],
    ['sandbox reset', 'No sandbox is open'],
    ['sandbox close', 'No sandbox is open'],
    ['sandbox 8', 'from 3 to 7'],
    ['deliver 1 2', 'one message ID'],
    ['rule gravity off', 'Unknown rule'],
  ])('rejects %s', async (line, message) => {
    await expect(run(line)).rejects.toThrow(message);
    expect((await view()).step).toBeUndefined();
  });

  it('pauses the load, keeps a write pending, and continues after heal', async () => {
    await run('set x 0, load 50 --clients 1, step on');
    expect((await view()).workload.running).toBe(false);
    await expect(run('load 50')).rejects.toThrow('not available in step mode');
    await expect(run('kill-leader')).rejects.toThrow('not available in step mode');
    const write = await execute('set x 1');
    expect(write.isPending).toBe(true);
    expect((await view()).step).toMatchObject({ pending: ['set x 1'], rules: null });
    await run('heal');
    const { step, workload } = await view();
    expect([step, workload.running, workload.ratePerSecond]).toEqual([undefined, true, 50]);
    await expect.poll(() => results.has(write.watchId)).toBe(true);
    await run('load stop');
  });
});

describe('a sandbox', () => {
  beforeAll(() => run('sandbox'));

  it('makes one entry of a write, and reports the result with the deciding delivery', async () => {
    results.clear();
    expect(host.info.isSandbox).toBe(true);
    await expect(run('set x 1')).rejects.toThrow('no leader');
    await expect(run('at n2 set x 1')).rejects.toThrow('n2 is not the leader');
    await run('timeout n1');
    expect(await run('messages')).toMatch(/^1 +n1 → n2 +RequestVote +term=1 /);
    const before = (await view()).step;
    await expect(run('deliver 99')).rejects.toThrow('99');
    await expect(run('step off')).rejects.toThrow('always in step mode');
    expect((await view()).step).toEqual(before);
    await run('settle');
    const { watchId } = await execute('set x old');
    const pendingAt = wallClockMs();
    expect(await lastIndexes()).toEqual([1, 0, 0]);
    await run('deliver n1 n2');
    expect(results.has(watchId)).toBe(false);
    await run('deliver n2 n1');
    expect([results.get(watchId), (await view()).step?.pending]).toEqual(['OK', []]);
    await run('settle');
    expect(await lastIndexes()).toEqual([1, 1, 1]);
    const { text } = await host.call('tape:chunk', { at: pendingAt });
    expect(new Playback(readTape(text)).viewAt(pendingAt).step?.pending).toEqual(['set x old']);
  });

  it('names a stale read and the rule that allowed it', async () => {
    await run('timeout n2, deliver n2 n3, deliver n3 n2, drop all');
    await run('set x new, deliver n2 n3, deliver n3 n2, drop all, rule read-confirmation off');
    expect(await run('at n2 get x')).toBe('"new"');
    expect(await run('bob: at n1 get x')).toContain('Safety violation');
    expect((await view()).step?.violations).toEqual([
      {
        rule: 'linearizable',
        message:
          'stale read: n1 returned "old" for get x, but set x "new" was acknowledged before the read began',
        operations: ['set x "old"', 'set x "new"', 'get x → "old"'].map((words) =>
          expect.objectContaining({ client: words.startsWith('get') ? 'bob' : 'client', words }),
        ),
        allowedBy: ['read-confirmation'],
      },
    ]);
  });

  it('finds different commands with the same index and term', async () => {
    await run('sandbox reset, rule one-vote off, timeout n1, timeout n2, settle');
    await run('at n1 set x 1, at n2 set x 2, settle, timeout n1, settle');
    expect((await view()).step?.violations.slice(2)).toMatchObject([
      {
        rule: 'logsMatch',
        message: expect.stringMatching(/^entry 1 of term 1 is .*"1" on n1 and .*"2" on n2$/),
      },
      { rule: 'committedEntryLost' },
    ]);
  });

  it('starts again after a reset, and keeps every finding', async () => {
    await run('at n2 set y 1, sandbox reset');
    const empty = { held: [], outcomes: [], pending: [], rules: DEFAULT_RULES, violations: [] };
    expect([(await view()).step, await lastIndexes()]).toMatchObject([empty, [0, 0, 0]]);
    await run('rule one-vote off, timeout n1, timeout n2');
    await run('deliver n1 n3, deliver n2 n3, deliver n3 n1, deliver n3 n2');
    expect((await view()).step?.violations.map(({ rule, allowedBy }) => [rule, allowedBy])).toEqual([
      ['oneVoteATerm', ['one-vote']],
      ['oneLeaderATerm', ['one-vote']],
    ]);
  });

  it('stays in step mode after heal, and sends no probe when a leader dies', async () => {
    await run('drop all, kill n2, kill n1');
    const { failovers, step } = await view();
    expect([failovers, step?.held]).toEqual([[], []]);
    await run('heal');
    expect((await view()).step).toBeDefined();
  });

  it("returns to the user's cluster", async () => {
    await run('sandbox close, set z 1');
    expect([host.info.isSandbox, (await view()).step]).toEqual([undefined, undefined]);
  });
});
