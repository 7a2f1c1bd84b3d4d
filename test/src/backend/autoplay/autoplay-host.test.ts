// Autoplay on production nodes in memory, in virtual time.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { createAutoplayHost } from '../../../../src/backend/autoplay/autoplay-host.ts';
import type { WindowHost } from '../../../../src/backend/backend.ts';
import { IDLE_MS, NOT_IN_AUTOPLAY } from '../../../../src/shared/autoplay.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { openMemoryBackend } from '../memory-launches.ts';

const LESSONS: Record<string, string> = {
  calm: 'title: Calm\nformat: 2\nisolated: true\nsteps: [{ say: One }, { say: Two }, { say: Three }]',
  wrong: 'title: Wrong\nformat: 2\nisolated: true\nsteps: [{ expect: no leader within 1s }]',
  quiz: `title: Quiz\nformat: 2\nsandbox: paper\nsteps:
  - { ask: Which?, options: [This, That], answer: 1, because: It is. }
  - { goal: Start an election., solution: [timeout n1], expect: n1 campaigns }`,
};

class Screen {
  readonly failures: string[] = [];
  host!: WindowHost;

  async start(lessons: string[]): Promise<void> {
    this.host = await createAutoplayHost({
      lessons,
      readLesson: async (name) => LESSONS[name] ?? readFileSync(`lessons/${name}.lesson.yaml`, 'utf8'),
      createCluster: (nodes, sandbox) =>
        openMemoryBackend({ nodes, sandbox, isStandIn: true, isAutoplay: true }),
      onFailure: (text) => this.failures.push(text),
      onExit: () => {},
    });
  }

  state = () => this.host.call('autoplay:state', undefined);
  view = () => this.host.call('cluster:view', undefined);
  execute = (line: string) => this.host.call('console:execute', { line, confirmed: true });

  async run(...lines: string[]): Promise<void> {
    for (const line of lines) {
      if (line === 'wait') await sleep(4000);
      else expect(await this.execute(line), line).toMatchObject({ ok: true });
    }
  }

  async finishLoop(): Promise<void> {
    const { loops } = await this.state();
    while ((await this.state()).loops === loops) await sleep(100);
  }

  async awaitNewCluster(): Promise<void> {
    const { lesson } = await this.view();
    const switched = new Promise<void>((resolve) => this.host.onSwitched?.(resolve));
    await switched;
    expect((await this.view()).lesson?.at).toBeGreaterThan(lesson?.at ?? 0);
  }
}

function play(lessons: string[], check: (screen: Screen) => Promise<void>): Promise<void> {
  return inVirtualTime(1, async () => {
    const screen = new Screen();
    await screen.start(lessons);
    await check(screen).finally(() => screen.host.close());
  });
}

it('passes questions and challenges, and continues after a failed step', () =>
  play(['wrong', 'quiz'], async (screen) => {
    await screen.finishLoop();
    expect(screen.failures).toEqual([expect.stringMatching(/"Wrong": step 1 failed: expected "no leader/)]);
    expect((await screen.view()).lesson).toMatchObject({ title: 'Quiz', ended: { held: true } });
    expect(await screen.state()).toMatchObject({ loops: 1, failedSteps: 1 });
  }));

it('waits while a visitor is active, and then continues the same lesson', () =>
  play(['calm'], async (screen) => {
    await sleep(7000);
    const before = (await screen.view()).lesson?.stop?.number ?? 0;
    for (const _ of [1, 2]) {
      await screen.host.call('autoplay:pause', undefined);
      await sleep(IDLE_MS - 1000);
    }
    expect((await screen.view()).lesson?.stop?.number).toBe(before);
    await sleep(8000);
    expect((await screen.view()).lesson?.stop?.number).toBe(before + 1);
  }));

it.each([
  [
    'a lost quorum',
    ['kill leader', 'kill follower'],
    { faults: 2, leadersKilled: 1, lost: 0, unverified: 0 },
  ],
  [
    'lying disks, whose loss appears only after a restart',
    [...[1, 2, 3].map((id) => `fault n${id} sync-lies`), 'set a 1', 'set b 2', 'power-cut all --discard'],
    { faults: 4, leadersKilled: 1, acknowledged: 3, lost: 2, unverified: 0 },
  ],
  [
    'damage to every log, which an earlier read-back did not show',
    ['fault all bit-flip', 'set a 1', 'set b 2', 'wait', 'kill all'],
    { acknowledged: 3, lost: 0, unverified: 3 },
  ],
  [
    'many writes before a fault',
    ['load 500', 'wait', 'load stop', 'kill leader'],
    { lost: 0, unverified: 0 },
  ],
])('resumes on a new cluster after %s', (_name, lines, tally) =>
  play(['calm'], async (screen) => {
    await sleep(2000);
    await screen.run('set visitor hello', ...lines);
    await screen.awaitNewCluster();
    expect(await screen.state()).toMatchObject({ resumesInMs: null, failedSteps: 0, tally });
    expect(await screen.host.call('keys:read', { key: 'visitor', nodeId: null })).toBeNull();
  }),
);

it('counts the faults and writes of a sandbox once, and its writes as unverified', () =>
  play(['quiz'], async (screen) => {
    await screen.run('timeout n1', 'settle', 'set a 1', 'settle', 'kill n1', 'partition n2', 'undo', 'redo');
    await sleep(100);
    expect((await screen.state()).tally).toMatchObject({ faults: 2, leadersKilled: 1, acknowledged: 1 });
    await screen.awaitNewCluster();
    expect((await screen.state()).tally).toMatchObject({ acknowledged: 1, unverified: 1 });
  }));

it('rejects what would reach files or another cluster, or discard a result', () =>
  play(['calm'], async ({ host, execute }) => {
    await expect(host.call('cluster:attach', { target: 'n1' })).rejects.toThrow(NOT_IN_AUTOPLAY);
    await expect(host.call('backup:next', { id: 'a' })).rejects.toThrow(NOT_IN_AUTOPLAY);
    await expect(host.call('lesson:stop', undefined)).rejects.toThrow(NOT_IN_AUTOPLAY);
    for (const line of ['reset', 'step on', 'pace 5', 'sandbox'])
      expect((await execute(line)).lines, line).toEqual([{ tone: 'error', text: NOT_IN_AUTOPLAY }]);
  }));

it('names a lesson that cannot be played before it starts a cluster', () =>
  expect(new Screen().start(['calm', 'missing'])).rejects.toThrow('cannot play "missing"'));
