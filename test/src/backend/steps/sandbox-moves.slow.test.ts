// The list of moves of a sandbox: undo, redo, Play, and lessons.
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { namedDiskFault } from '../../../../engine/protocol/control/faults.ts';
import type { ClusterBatch } from '../../../../src/analysis/model/cluster-view.ts';
import { leaderOf } from '../../../../src/analysis/model/leader.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { follows, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { MOVES_MAX } from '../../../../src/shared/console/sandbox-limits.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import type { LessonEvent } from '../../../../src/shared/lessons/run-lesson.ts';
import { openSandbox, type Sandbox } from './sandbox.ts';

const savedLines = async ({ host }: Sandbox): Promise<string[]> =>
  parse(await host.call('lesson:draft', undefined)).steps.flatMap((step) => step.do ?? []);

async function rehearse(text: string) {
  const lesson = parseLesson(text);
  const sandbox = await openSandbox(lesson.nodes);
  const events: LessonEvent[] = [];
  const { held } = await sandbox.host.rehearse(lesson, (event) => events.push(event));
  return { ...sandbox, held, events };
}

describe('moves', () => {
  it('keeps commands and calls as canonical lines, and omits rejected commands and queries', async () => {
    const sandbox = await openSandbox();
    const { host, run, execute } = sandbox;
    await host.call('command', { command: { type: 'timeout', target: { kind: 'node', nodeId: 1 } } });
    await run('SETTLE, messages, status, timeout   leader, powercut follower');
    for (const line of ['deliver 99', 'kill n9', 'load 5']) expect((await execute(line)).ok).toBe(false);
    await run('start n2');
    await run('cut n2 n1 --one-way');
    await host.call('command', {
      command: {
        type: 'fault',
        target: { kind: 'node', nodeId: 3 },
        fault: { ...namedDiskFault('sync-delay', 5), id: 'b' },
      },
    });
    await run('fault n3 clear sync-delay');
    const custom = { ...namedDiskFault('sync-fails'), probability: 0.5 };
    await expect(
      host.call('command', {
        command: { type: 'fault', target: { kind: 'node', nodeId: 3 }, fault: custom },
      }),
    ).resolves.toMatchObject({ lines: [{ text: expect.stringContaining('predefined') }] });
    await run('partition n1 | n2 n3');
    await host.call('command', { command: { type: 'reset' }, confirmed: true });
    expect((await savedLines(sandbox)).join(', ')).toBe(
      'timeout n1, settle, timeout n1, power-cut n2, restart n2, cut n2 n1 --one-way, fault n3 sync-delay 5, ' +
        'fault n3 clear sync-delay, partition n1 | n2 n3, sandbox reset',
    );
  });

  it('replaces the undone moves with a new one', async () => {
    const sandbox = await openSandbox();
    await expect(sandbox.run('undo')).rejects.toThrow('no move to undo');
    expect(await sandbox.run('timeout n1, settle, undo')).toBe('Undid: settle');
    expect((await sandbox.view()).step?.moves).toMatchObject({ count: 1, canUndo: true, canRedo: true });
    await expect(sandbox.run('drop all, redo')).rejects.toThrow('no move to redo');
    expect(await savedLines(sandbox)).toEqual(['timeout n1', 'drop all']);
  });

  it('sends a window only the result of an undo', async () => {
    const { host, run, view } = await openSandbox();
    await run('timeout n1, settle, set x 1, settle');
    const before = await view();
    const batches: ClusterBatch[] = [];
    host.onBatch((batch) => batches.push(batch));
    expect(await run('undo')).toBe('Undid: settle');
    const after = await view();
    expect(batches.map((batch) => follows(before, batch))).toEqual([true]);
    expect(batches.reduce(reduceBatch, before)).toEqual(after);
    expect(await host.call('sandbox:progress', undefined)).toEqual({ done: 0, total: 3 });
    await run('messages');
    const replayed = await view();
    expect(batches.map(({ sequence }) => sequence - before.sequence)).toEqual([1, 2]);
    expect(batches.reduce(reduceBatch, before)).toEqual(replayed);
    expect(replayed.step).toEqual(after.step);
  });

  it('jumps to any move, and reads and moves wait for the nodes', async () => {
    const [{ host, run, state }, direct] = [await openSandbox(), await openSandbox()];
    await run('timeout n1, settle, set x 1, settle, set x 2, settle, kill n2');
    await expect(run('undo 8')).rejects.toThrow('at most 7');
    await expect(run('jump 8')).rejects.toThrow('from 0 to 7');
    expect(await run('jump 0, redo 6, undo 2')).toBe('Undid 2 moves');
    expect((await host.call('node:entries', { nodeId: 2, from: 1, count: 9 })).entries).toHaveLength(1);
    await run('jump 7, jump 3, deliver all');
    await direct.run('timeout n1, settle, set x 1, deliver all');
    expect(await state()).toEqual(await direct.state());
  });

  it('marks elections, commits and violations until their moves are replaced', async () => {
    const { run, view } = await openSandbox();
    const markers = async () => (await view()).step?.moves?.history?.markers;
    const election = { move: 2, kind: 'election', nodeId: 1, term: 1 };
    await run('timeout n1, settle, set x 1, settle, timeout n1, settle, jump 1');
    expect(await markers()).toEqual([election, { move: 4, kind: 'commit', index: 1 }]);
    await run('rule one-vote off');
    expect(await markers()).toEqual([]);
    await run('timeout n2, settle');
    expect(await markers()).toContainEqual({ move: 4, kind: 'violation' });
  });

  it('reports to the console what undo and redo do to a pending request', async () => {
    const { host, run, execute, view } = await openSandbox();
    const results: unknown[] = [];
    host.onBatch(({ items }) => {
      for (const item of items) if (item.type === 'watch') results.push([item.watchId, item.lines[0]?.text]);
    });
    await run('timeout n1, settle');
    const { watchId } = await execute('set x 1');
    await run('settle');
    for (const line of ['undo', 'undo', 'redo', 'redo']) await run(`${line}, messages`);
    await view();
    expect(results).toEqual(['OK', 'The request was undone', 'OK'].map((text) => [watchId, text]));
  });

  it('rejects a move beyond the limit, except for a reset', async () => {
    const { run, view } = await openSandbox();
    await run(
      Array(MOVES_MAX - 2)
        .fill('drop all')
        .join(', '),
    );
    expect(await run('play 5')).toContain('Stopped after 2 moves');
    await expect(run('heal')).rejects.toThrow('limit of 2,000 moves');
    expect((await view()).step?.moves?.count).toBe(MOVES_MAX);
    expect(await run('sandbox reset')).toContain('discarded');
    expect(await run('timeout n1, jump 0')).toBe('At move 0 of 2');
  });
});

describe('Play', () => {
  it('elects a leader, keeps it, and replaces it after a crash', async () => {
    const { run, view } = await openSandbox();
    await run('play 100');
    const first = leaderOf(await view())?.status?.raft.currentTerm ?? Number.NaN;
    await run('set x 1, play 100');
    expect(leaderOf(await view())?.status?.raft).toMatchObject({ currentTerm: first, commitIndex: 1 });
    await run('kill leader, play 60');
    expect(leaderOf(await view())?.status?.raft.currentTerm).toBeGreaterThan(first);
  });

  it('makes the due move at its time, as the same move by hand does', async () => {
    const { run, view, state } = await openSandbox();
    const start = (await view()).step?.moves;
    expect(start?.timers.map(({ remaining }) => remaining)).toEqual([1, 1, 1]);
    const played = await run('play');
    expect(played).toContain(`${start?.due?.atMs} ms, ${start?.due?.line}:`);
    expect(start?.due?.atMs).toBe(Math.min(...(start?.timers ?? []).map(({ atMs }) => atMs)));
    const after = await state();
    expect(after.step.moves.timers?.filter(({ remaining }) => remaining < 1)).toHaveLength(2);
    await run(`undo, ${start?.due?.line}`);
    expect(await state()).toEqual(after);
  });

  it('has nothing due while no node is running', async () => {
    await expect((await openSandbox()).run('power-cut all, play')).rejects.toThrow('Nothing is due');
  });
});

describe('lessons', () => {
  it('saves the moves as a lesson that passes and ends in the same state', async () => {
    const { host, run, execute, state } = await openSandbox(5);
    await expect(host.call('lesson:draft', undefined)).rejects.toThrow('no moves');
    await run('rule one-vote off, timeout n1, timeout n2, settle, play 9, undo, at n1 set x "a: #b", settle');
    await execute('at n1 increment x');
    await run('corrupt n3, restart n3, stop n4, play 9');
    const lesson = await rehearse(await host.call('lesson:draft', undefined));
    expect([lesson.held, await lesson.state()]).toEqual([true, await state()]);
  });

  it('names messages by their meaning, keeps a variable literal, and gives each fault a step', async () => {
    const { host, run } = await openSandbox();
    await run('timeout n1, duplicate 1, drop 3, settle, at n1 set x $leader, kill n3, settle, get x');
    const text = await host.call('lesson:draft', undefined);
    expect(text).toMatch(/^title/);
    expect(parse(text).steps.map((step) => step.do)).toEqual([
      [
        'timeout n1',
        'duplicate n1 n2 RequestVote',
        'drop n1 n2 RequestVote 2',
        'settle',
        'at n1 set x "\\u0024leader"',
      ],
      ['kill n3'],
      ['settle', 'get x'],
    ]);
  });

  it.each([
    ['old', true],
    ['new', false],
  ])('shows the result of a pending read, and checks "answer %s" against it', async (value, held) => {
    const lesson = await rehearse(`{ title: A, about: B, sandbox: paper, steps: [
      { do: [timeout n1, settle, set x old, settle, get x, settle, undo], expect: pending },
      { do: redo, expect: answer ${value} }] }`);
    expect(lesson.held).toBe(held);
    expect((await lesson.view()).lesson?.lines).toContainEqual(
      expect.objectContaining({ line: 'settle', reply: 'get x returned "old"' }),
    );
  });

  it('keeps the recording across a reset', async () => {
    const { host, events } = await rehearse(
      '{ title: A, about: B, sandbox: paper, steps: [{ do: [timeout n1, settle, messages, sandbox reset] }] }',
    );
    const [at = 0] = events.flatMap((event) =>
      event.type === 'done' && event.line === 'messages' ? event.at : [],
    );
    const { text } = await host.call('tape:chunk', { at });
    expect(leaderOf(new Playback(readTape(text)).viewAt(at))?.process.nodeId).toBe(1);
  });
});
