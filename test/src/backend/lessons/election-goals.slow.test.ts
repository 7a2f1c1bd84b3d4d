// Compares the goals `new leader` and `no election` with an independent reading of the roles in the recording.
import { expect, test } from 'vitest';
import { Random } from '../../../../engine/platform/random.ts';
import { WorkRecord } from '../../../../src/backend/lessons/work-record.ts';
import { inGradingSandbox } from '../../../../src/cli/panel/grading-sandbox.ts';
import { LESSON_FORMAT } from '../../../../src/shared/lessons/lesson.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { SEED, seedsFrom, VOLUME } from '../../../support/randomised.ts';
import { openMemoryBackend } from '../memory-launches.ts';

const LED = ['timeout n1', 'settle'];
const STARTS = {
  'no leader': ['settle'],
  'a candidate': ['timeout n2'],
  'a leader': LED,
  'an isolated candidate': [...LED, 'partition n3', 'timeout n3', 'timeout n3'],
  'an isolated leader': [...LED, 'partition n1', 'timeout n2', 'settle'],
  'a dead leader': [...LED, 'kill n1'],
  'a restarted leader': [...LED, 'kill n1', 'restart n1'],
  'a dead leader and a stale one': [...LED, 'partition n1', 'timeout n2', 'settle', 'kill n2'],
};
const ROUNDS = [
  ...['n1', 'n2', 'n3'].flatMap((node) => [
    [`timeout ${node}`],
    [`timeout ${node}`, 'settle'],
    [`kill ${node}`],
  ]),
  ['heal', 'settle'],
  ['heal', 'timeout n1', 'settle'],
];

/** Makes the moves, and returns those that succeeded with the recorded roles after each. */
async function record(sandbox, setup, lines) {
  const host = await openMemoryBackend({ sandbox });
  await host.started;
  const roles = [];
  host.onBatch(({ items }) => {
    for (const { type, event, process, status } of items) {
      if (type === 'process' && process.state !== 'running')
        roles.push({ nodeId: process.nodeId, role: 'down' });
      // A candidate that times out again changes only its term.
      const term = status?.raft.role === 'candidate' ? status.raft.currentTerm : 0;
      if (term > roles.findLast(({ nodeId }) => nodeId === status?.nodeId)?.term)
        roles.push({ nodeId: status.nodeId, role: 'candidate', term });
      if (type === 'event' && event.event.type === 'roleChanged')
        roles.push({ nodeId: event.nodeId, role: event.event.to, term: event.event.term });
    }
  });
  const play = async (all) => {
    const made = [];
    for (const line of all) {
      const { ok } = await host.call('console:execute', { line, confirmed: true });
      await host.call('cluster:view', undefined);
      if (ok) made.push({ line, roles: [...roles] });
    }
    return made;
  };
  try {
    const before = await play(setup);
    return { setup: before.map(({ line }) => line), start: [...roles], moves: await play(lines) };
  } finally {
    await host.close();
  }
}

function modelOf(start, roles) {
  const last = start.findLast(({ role }) => role === 'leader');
  const present = [1, 2, 3].map((id) => roles.findLast(({ nodeId }) => nodeId === id));
  const [leader] = present.filter((each) => each?.role === 'leader').sort((a, b) => b.term - a.term);
  return {
    'new leader': Boolean(leader && (!last || (leader.nodeId !== last.nodeId && leader.term > last.term))),
    'no election': !roles.slice(start.length).some(({ role }) => role === 'candidate' || role === 'leader'),
  };
}

async function isReached(sandbox, setup, condition, lines) {
  const goal = { goal: 'Do it.', solution: 'heal', expect: condition };
  const steps = [{ do: ['heal', ...setup] }, goal];
  const lesson = parseLesson(JSON.stringify({ title: 'Week', format: LESSON_FORMAT, sandbox, steps }));
  const work = new WorkRecord(lesson);
  const moves = lines.map((line) => ({ line, ok: true }));
  work.addMoves(2, moves, false, goal.goal);
  const [{ result }] = await inGradingSandbox(lesson, (host) => host.checkGoals(lesson, work.placed.goals));
  expect(['reached', 'notReached']).toContain(result);
  return result === 'reached';
}

test.each(
  seedsFrom(SEED, VOLUME).flatMap((seed) => Object.keys(STARTS).map((start, index) => [start, seed, index])),
)(
  'goals that start with %s are graded by the recorded roles (QUORUMLAB_SEED=%i)',
  async (name, seed, index) => {
    const random = new Random(seed + index);
    const pick = () => ROUNDS[Math.floor(random.next() * ROUNDS.length)];
    // Only the second kind has pre-votes.
    const sandbox = (seed + index) % 2 === 0 ? 'paper' : true;
    const lines = [...pick(), ...pick(), ...pick(), 'heal', 'timeout n1', 'settle'];
    const { setup, start, moves } = await record(sandbox, STARTS[name], lines);
    for (const [position, { roles }] of moves.entries()) {
      const made = moves.slice(0, position + 1).map(({ line }) => line);
      for (const [condition, holds] of Object.entries(modelOf(start, roles)))
        expect(await isReached(sandbox, setup, condition, made), `${sandbox}, ${condition}: ${made}`).toBe(
          holds,
        );
    }
  },
);
