// Drafts of lessons when typed commands and controls alternate, on production nodes in memory.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parse } from 'yaml';
import { isUndisturbed } from '../../../../src/analysis/model/assessment.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { host, leaderId, node, run, view, watch } from '../watch-backend.ts';

const click = (line) => host.call('command', { command: parseConsoleLine(line).command, confirmed: true });
const healthy = () => waitUntil('the cluster is healthy', () => isUndisturbed(view));

/** Runs the action, and waits until a draft, which samples the cluster every 50 ms, can see the next leader. */
async function failOver(action) {
  const leader = leaderId();
  await action(leader);
  await waitUntil('another node leads', () => ![0, leader].includes(leaderId()));
  const electedAt = view.at;
  await waitUntil('the view is later', () => view.at > electedAt + 100);
}

/** Returns the draft's commands, those that it credits with a new leader, and whether it reports omitted actions. */
async function draft() {
  const text = await host.call('lesson:draft', undefined);
  expect(parseLesson(text).title).toBe('My lesson');
  const steps = parse(text).steps.slice(1);
  return {
    lines: steps.flatMap((step) => step.do),
    electing: steps.filter((step) => `${step.expect}`.includes('new leader')).map((step) => step.do.at(-1)),
    hasComment: /^# .*controls.*left out/.test(text),
  };
}

beforeEach(async () => {
  await watch(await persistentMemoryCluster().launch());
  await healthy();
});

afterEach(() => host.close());

it('does not credit the effect of a later click to a typed line', async () => {
  await run('set color blue');
  await failOver(() => click('kill leader'));
  expect(await draft()).toEqual({ lines: ['set color blue'], electing: [], hasComment: true });
});

it('does not credit the effect of an earlier click to a typed line', async () => {
  await failOver(async (leader) => {
    await click('pause leader');
    await waitUntil('the leader is paused', () => node(leader).process.state === 'paused');
    await run('load stop');
  });
  expect(await draft()).toEqual({ lines: ['load stop'], electing: [], hasComment: true });
});

it.each([
  ['kill leader', 'kill leader'],
  ['kill nX', 'kill leader'],
  ['pause leader', 'pause leader'],
  ['step-down leader', 'step-down leader'],
  ['partition nX', 'partition leader'],
])('waits for the failover of a typed "%s" while a clicked fault is present', async (line, drafted) => {
  await click('slow n1 n2 5');
  await waitUntil('the fault is reported', () => !isUndisturbed(view));
  await failOver((leader) => run(line.replace('X', leader)));
  expect(await draft()).toEqual({ lines: [drafted], electing: [drafted], hasComment: true });
});

it('omits a line that failed during a clicked fault, and expects effects again after the recovery', async () => {
  await click('kill n1');
  await waitUntil('n1 is down', () => node(1).process.state === 'crashed');
  await expect(run('at n1 get color')).rejects.toThrow();
  await click('heal');
  await healthy();
  await failOver(() => run('pause leader'));
  expect(await draft()).toEqual({ lines: ['pause leader'], electing: ['pause leader'], hasComment: true });
});

it.each([
  ['a typed query', () => run('status'), false],
  ['a click', () => click('heal'), true],
])('keeps the effects that preceded %s', async (_name, action, hasComment) => {
  await failOver(() => run('pause leader'));
  await action();
  expect(await draft()).toEqual({ lines: ['pause leader'], electing: ['pause leader'], hasComment });
});

it.each([
  ['the Load switch', () => click('load stop')],
  ['an edit in Keys', () => host.call('keys:write', { key: 'size', value: null, revision: 0 })],
])('keeps the effects of typed faults that follow %s on a degraded cluster', async (_name, action) => {
  await run('slow n1 n2 5');
  await waitUntil('the fault is reported', () => !isUndisturbed(view));
  await action();
  await failOver(() => run('pause leader'));
  expect(await draft()).toMatchObject({ electing: ['pause leader'], hasComment: true });
});
