// A lesson leaves a named client's request pending while other clients act, and checks its reply later.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, run, view, watch } from '../watch-backend.ts';

const HEAD = 'title: Clients\nformat: 3\nsteps:';
const WITHOUT_QUORUM = `${HEAD}
  - do:
      - alice: set x 0
      - pause n1
      - pause n2
      - Bob: incr x 5
    pending: Bob
    expect: [Bob waits for 1s, alice receives OK]
  - say: Bob is waiting.`;

/** Runs the lesson with a reader who stays at a stop for longer than the deadline of a command. */
function takeLesson(text: string, check: () => Promise<void>, stopMs = 15_000): Promise<void> {
  return inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster().launch());
    try {
      await allUp();
      await run('load stop');
      await host.call('lesson:start', { onOwnCluster: true, text });
      await host.call('lesson:next', {});
      await sleep(stopMs);
      await host.call('lesson:next', {});
      await sleep(stopMs);
      await check();
    } finally {
      await host.close();
    }
  });
}

test('a pending command outlasts a stop, and its reply is listed and checked when it arrives', () =>
  takeLesson(`${WITHOUT_QUORUM}\n    do: heal\n    expect: Bob receives 5`, async () => {
    expect(view.lesson.ended).toMatchObject({ held: true });
    const commands = view.lesson.lines.filter(({ kind }) => kind === 'did');
    expect(commands.slice(-2)).toMatchObject([{ line: 'heal' }, { line: 'Bob: incr x 5', reply: '5' }]);
  }));

test('the next command of a waiting client fails, and the end of the lesson cancels its request', () =>
  takeLesson(`${WITHOUT_QUORUM}\n    do: "Bob: get x"`, async () => {
    expect(view.lesson.stall.error).toContain('Bob is still waiting for the reply to "Bob: incr x 5"');
    await host.call('lesson:stop', undefined);
    await allUp();
    expect(await run('Bob: ping')).toBe('PONG');
  }));

const HELD = `${HEAD}
  - do:
      - hold-request alice
      - alice: set x late
    pending: alice
    expect: alice waits
  - do: "bob: set x newer"
    happened: The request of Alice is held.`;

test('a held request stays pending across steps, and takes effect at its release', () =>
  takeLesson(
    `${HELD}
  - do: [get x]
    expect: [answer newer, alice waits]
  - do: [release-request alice, get x]
    expect: [answer late, alice receives OK]`,
    async () => {
      expect(view.lesson.ended).toMatchObject({ held: true });
      expect(view.clientFaults ?? []).toEqual([]);
    },
    3000,
  ));

test('the end of a lesson leaves no request held, and its client usable', () =>
  takeLesson(
    `${HELD}\n  - say: One.\n  - say: Two.\n  - say: Three.`,
    async () => {
      expect(view.clientFaults).toHaveLength(1);
      await host.call('lesson:stop', undefined);
      await allUp();
      expect(view.clientFaults ?? []).toEqual([]);
      expect(await run('alice: ping')).toBe('PONG');
    },
    3000,
  ));

test("a step's period begins between the earlier commands and its own", () =>
  takeLesson(
    `title: Clients\nformat: 4\nlabels: { n1: Oslo }\nsteps:
  - do: "alice: set x 1"
  - say: Again.
    period: new
    do: ["alice: set x 2", "alice: set x 3"]`,
    async () => {
      const { lines, periodFrom, labels } = view.lesson;
      const commands = lines.filter(({ kind }) => kind === 'did');
      expect(commands.map(({ at }) => at >= periodFrom)).toEqual([false, true, true]);
      expect(labels).toEqual({ n1: 'Oslo' });
    },
    3000,
  ));

test('a run without a reader warns of each fault that never struck', () =>
  inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster().launch());
    try {
      await allUp();
      const lesson = parseLesson(`${HEAD}
  - do: [lose-reply alice, lose-request Bob, "alice: set x 1", heal]
  - do: hold-request carol`);
      const warnings = [];
      await host.rehearse(
        lesson,
        () => {},
        ({ message }) => warnings.push(message),
      );
      expect(warnings).toEqual([
        expect.stringMatching(/^line 4: "lose-request" never struck.* of Bob/),
        expect.stringMatching(/^line 5: "hold-request" never struck.* of carol/),
      ]);
    } finally {
      await host.close();
    }
  }));

test.each([
  ['\n  - do: get x\n    pending: alice', 'alice sends none'],
  ['\n  - do:\n      - say: get ready', '"do" must be text'],
  ['\n  - expect: alice waits\nsandbox: paper', 'does not work in a sandbox'],
])('rejects the steps %j', (steps, message) => {
  expect(() => parseLesson(HEAD + steps)).toThrow(message);
});
