// A reader's way through sandbox lessons and challenges, on the memory host.
import { describe, expect, it, onTestFinished } from 'vitest';
import { lessonFiles } from '../../../../src/backend/lessons/lesson-files.ts';
import { createMemoryBackend } from '../../../../src/backend/memory-backend.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { openSandbox } from '../steps/sandbox.ts';

/** Starts a lesson file and accepts its notice. */
async function take(steps: string) {
  const sandbox = await openSandbox();
  const { host, view } = sandbox;
  const lesson = async () => (await view()).lesson;
  const stop = async () => (await lesson()).stop;
  const call = (name: string) => host.call(`lesson:${name}`, undefined).then(stop);
  const next = (choice?: number) => host.call('lesson:next', { choice }).then(stop);
  await host.call('lesson:start', { text: `title: A\nformat: 2\nsandbox: paper\nsteps:${steps}` });
  await next();
  return { ...sandbox, lesson, stop, call, next };
}

const TWO_RUNS = `
  - happened: Nobody leads.
  - { say: n1 times out., do: timeout n1 }
  - { do: settle, expect: n1 leads, happened: $leader won. }
  - { ask: Who leads after a reset?, options: [n1, Nobody], answer: 2, because: It is new. }
  - { do: [sandbox reset, timeout n2], happened: n2 campaigns. }
  - { do: settle, happened: $leader replaced $former. }`;

describe('stops', () => {
  it('separates results from next actions, and counts only stops', async () => {
    const { stop, next, lesson } = await take(TWO_RUNS);
    const stops = [await stop(), await next(), await next(1), await next()];
    expect(stops).toMatchObject([
      {
        number: 1,
        count: 4,
        happened: 'Nobody leads.',
        prompt: { kind: 'next', text: 'n1 times out.' },
        upcoming: ['timeout n1', 'settle'],
        canGoBack: false,
      },
      {
        number: 2,
        happened: 'n1 won.',
        prompt: { kind: 'question' },
        details: [{ line: 'timeout n1' }, { line: 'settle' }, { text: 'n1 leads', held: true }],
      },
      { number: 3, happened: 'n2 campaigns.', prompt: { kind: 'answer', chosen: 1, correct: 2 } },
      { number: 4, happened: 'n2 replaced n1.', prompt: { kind: 'end' } },
    ]);
    expect((await lesson()).ended).toMatchObject({ held: true });
  });

  it('stops at a result that the next command would replace', async () => {
    const { stop } = await take(' [{ do: timeout n1, happened: It campaigns. }, { do: settle }]');
    expect(await stop()).toMatchObject({
      count: 2,
      happened: 'It campaigns.',
      prompt: { kind: 'next', text: null },
    });
  });

  it('goes back from the end, across a reset and a wrong answer, and restarts', async () => {
    const { stop, next, call, state, lesson } = await take(TWO_RUNS);
    const seen = [];
    for (const choice of [undefined, 1, undefined]) {
      seen.push([await stop(), await state()]);
      await next(choice);
    }
    for (const earlier of seen.toReversed()) expect([await call('back'), await state()]).toEqual(earlier);
    await expect(call('back')).rejects.toThrow('no earlier step');
    await next();
    await expect(next(3)).rejects.toThrow('from 1 to 2');
    expect((await next(2)).prompt.chosen).toBe(2);
    expect((await next()).happened).toBe('n2 replaced n1.');
    expect([await call('restart'), await state()]).toEqual(seen[0]);
    expect((await lesson()).ended).toBeNull();
  });

  it("undoes the reader's moves, but lets Undo go no further", async () => {
    const { host, stop, next, call, state, run, view, lesson } = await take(TWO_RUNS);
    await next();
    const onScript = await state();
    await run('kill n1, timeout n3, undo, undo');
    await expect(run('undo')).rejects.toThrow('Choose Back');
    await run('set x 1, rule one-vote off, sandbox reset');
    expect((await stop()).ownMoves).toBe(3);
    expect([(await call('return')).ownMoves, await state()]).toEqual([0, onScript]);
    expect((await view()).step.moves).toMatchObject({ canUndo: false, canRedo: false });
    await next(2);
    await run('kill n2');
    expect((await next()).happened).toBe('n2 replaced n1.');
    await host.call('lesson:stop', undefined);
    expect(await lesson()).toBeNull();
    await run('undo');
  });

  it("repeats a script's redo after the reader has made other moves", async () => {
    const { next, run, lesson } = await take(
      ' [{ do: [timeout n1, undo] }, { say: A, do: redo, expect: n1 campaigns }]',
    );
    await run('timeout n2');
    await next();
    expect((await lesson()).ended).toMatchObject({ held: true });
  });

  it.each(['do: deliver 9', 'expect: n2 leads'])(
    'leaves a stall on "%s" by Back, Restart or Skip',
    async (failing) => {
      const { host, next, call, lesson } = await take(` [{ say: A, ${failing}, happened: Untrue. }]`);
      for (const way of ['back', 'restart']) {
        await next();
        expect((await lesson()).stall).toBeDefined();
        await call(way);
        expect(await lesson()).toMatchObject({ waitsFor: 'next', stop: { number: 1 } });
        expect((await lesson()).stall).toBeUndefined();
      }
      await next();
      await host.call('lesson:resolve', { choice: 'skip' });
      expect(await lesson()).toMatchObject({
        ended: { held: false, hasSkips: true },
        stop: { happened: null },
      });
    },
  );
});

const SOLUTION = 'timeout n1, timeout n2, deliver n1 n3, deliver n2 n3, deliver n3 n1, deliver n3 n2';
const TWO_LEADERS = `
  - goal: Elect two leaders.
    rule: one-vote
    hints: [First, Second]
    solution: [${SOLUTION}]
    expect: violates oneLeaderATerm
    happened: Two nodes lead.`;

describe('challenges', () => {
  it("locks the rules, ends at the goal, and repeats the reader's moves with the rule on", async () => {
    const { host, stop, next, call, run, view } = await take(TWO_LEADERS);
    for (const line of ['rule one-vote on', 'sandbox reset', 'reset'])
      await expect(run(line)).rejects.toThrow('during a challenge');
    expect((await call('hint')).prompt).toMatchObject({ hints: ['First'], hintsLeft: 1 });
    await run('kill n1, undo, timeout n3, timeout n2, deliver n3 n1, deliver n2 n1, deliver n1 n3');
    expect(await next()).toMatchObject({
      ownMoves: 0,
      prompt: { solvedBy: null, checks: [{ held: false }] },
    });
    await host.call('command', { command: { type: 'deliver', messages: { from: 1, to: 2 } } });
    const solved = await stop();
    expect(solved).toMatchObject({
      number: 1,
      count: 3,
      happened: 'Two nodes lead.',
      prompt: { solvedBy: 'reader' },
    });
    const { happened, prompt } = await next();
    expect([happened, prompt.difference]).toMatchObject([
      null,
      { move: 4, line: 'deliver n2 n1', outcome: { on: { nodeId: 1 } } },
    ]);
    expect(prompt.difference.changes).toContainEqual({ kind: 'vote', nodeId: 1, off: 2, on: 3 });
    expect((await view()).step).toMatchObject({ rules: { 'one-vote': true }, violations: [] });
    expect(await call('back')).toEqual(solved);
    expect((await view()).step.violations).not.toEqual([]);
    expect((await call('back')).prompt).toMatchObject({ solvedBy: null, moves: [], hints: ['First'] });
  });

  it('plays the solution from the start of the challenge', async () => {
    const { call, run, next } = await take(TWO_LEADERS);
    await run('kill n3');
    expect((await call('solve')).prompt).toMatchObject({ solvedBy: 'solution', moves: SOLUTION.split(', ') });
    await expect(call('hint')).rejects.toThrow('not at an unsolved challenge');
    expect((await next()).prompt.difference.line).toBe('deliver n2 n3');
  });

  it('does not count moves that need no broken rule, and says so of the solution too', async () => {
    const { host, run, next, lesson } = await take(`
  - { goal: Read 1., rule: one-vote, solution: [timeout n1, settle, set x 1, settle, get x, settle], expect: answer 1 }
  - { say: Next., expect: n1 leads }`);
    await run('timeout n2, settle, set x 1, settle, get x, settle');
    expect((await lesson()).stop.prompt).toMatchObject({
      solvedBy: null,
      objection: expect.stringContaining("Raft's own rule"),
    });
    await host.call('lesson:solve');
    expect((await next()).prompt).toMatchObject({ kind: 'comparison', difference: null });
    await next();
    await next();
    expect((await lesson()).ended).toMatchObject({ held: true });
  });

  it.each([
    [SOLUTION, true],
    ['timeout n1', false],
  ])('runs the solution "%s" without a reader', async (solution, held) => {
    const { host } = await openSandbox();
    const lesson = parseLesson(`title: A\nsandbox: paper\nsteps:${TWO_LEADERS.replace(SOLUTION, solution)}`);
    expect(await host.rehearse(lesson, () => {})).toEqual({ held });
  });

  it('compares past a missing fsync without a reader, and continues from the solution', async () => {
    const { host } = await openSandbox();
    const lesson = parseLesson(`title: A\nsandbox: paper\nsteps:
  - goal: Lose an entry.
    rule: fsync-before-reply
    solution: [timeout n1, settle, set x 1, power-cut n1, restart n1]
    expect: n1 has an empty log
  - expect: $former has an empty log`);
    const differences: unknown[] = [];
    const end = await host.rehearse(
      lesson,
      () => {},
      (finding) => finding.kind === 'comparison' && differences.push(finding.difference),
    );
    expect(end).toEqual({ held: true });
    expect(differences).toMatchObject([
      { line: 'restart n1', changes: expect.arrayContaining([{ kind: 'log', nodeId: 1, off: [], on: [1] }]) },
    ]);
  });

  it.each([
    ['goal: A, expect: pending', 'needs a "solution"'],
    ['goal: A, solution: settle', 'needs "expect"'],
    ['say: A, hints: B', '"goal" is missing'],
    ['goal: A, do: settle', 'cannot be part of a challenge'],
    ['goal: A, rule: pre-vote', 'must be one of one-vote'],
    ['goal: A, solution: sandbox reset', 'a solution cannot use'],
  ])('rejects { %s }', (step, message) => {
    expect(() => parseLesson(`{ title: A, sandbox: paper, steps: [{ ${step} }] }`)).toThrow(message);
  });
});

it('restarts a lesson on running nodes after healing them, and refuses Back', async () => {
  const host = await createMemoryBackend({
    lessons: lessonFiles('lessons'),
    system: 'test',
    host: 'browser',
    version: '0.0.0',
    runtime: 'test',
  });
  onTestFinished(() => host.close());
  await host.started;
  const view = () => host.call('cluster:view', undefined);
  const reaches = (stop: object) =>
    expect.poll(async () => (await view()).lesson?.stop, { timeout: 10_000 }).toMatchObject(stop);
  const first = { number: 1, count: 2, prompt: { kind: 'next', text: 'A' }, canGoBack: false };
  await host.call('lesson:start', {
    onOwnCluster: true,
    text: '{ title: A, steps: [{ say: A, do: kill follower, happened: B }] }',
  });
  await host.call('lesson:next', {});
  await reaches(first);
  await host.call('lesson:next', {});
  await reaches({ number: 2, happened: 'B', prompt: { kind: 'end' } });
  await expect(host.call('lesson:back', undefined)).rejects.toThrow('Restart it instead');
  await host.call('lesson:restart', undefined);
  await reaches(first);
  expect((await view()).nodes.map(({ process }) => process.state)).toEqual(['running', 'running', 'running']);
});

it('keeps an earlier edit in a challenge, and compares it with the rule of the paper', async () => {
  const expression = 'candidateId >= votedFor';
  const { stop, call, next, view } = await take(`
  - do: rule one-vote = "${expression}"
  - goal: Elect two leaders.
    rule: one-vote
    solution: [timeout n1, timeout n2, deliver n1 n3, deliver n2 n3, deliver n3 n1, deliver n3 n2]
    expect: violates oneLeaderATerm`);
  expect((await stop()).prompt).toMatchObject({ kind: 'challenge', expression });
  expect((await view()).step.edits).toEqual({ 'one-vote': expression });
  await call('solve');
  expect((await next()).prompt).toMatchObject({ kind: 'comparison', expression, difference: { move: 4 } });
});
