// Explains a test that failed one of the tester's own checks, and not by waiting in vain.

import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { secondsOf } from '../messages/sentences.ts';
import { type ApplyBreach, ApplyRules } from '../recording/applies.ts';
import { nameOf } from '../recording/rules.ts';
import type { LinkResult } from './diagnosis.ts';
import type { Failure } from './failed-wait.ts';
import { describeEvent } from './history-text.ts';
import { saveOfEntry } from './index-history.ts';
import { type Apply, findRejectedApply, misplacedFrom } from './rejected-apply.ts';
import { result, type Scene } from './scene.ts';

/** Votes and replies may still be in flight this long after the network changes. */
const IN_FLIGHT_MS = 100;

/** Returns null unless the recording shows the event that the tester rejected. */
export function failedCheckLink(
  scene: Scene,
  { check, outcome }: Failure,
  lines: readonly NumberedLine[],
  isComplete: boolean,
): LinkResult | null {
  if (check === 'noCommit') return commitInMinority(scene);
  if (check === 'noLeader') return leaderInMinority(scene);
  if (check === 'index') return reusedIndex(scene);
  if (check === null || check === 'panic') return null;
  const rejected = findRejectedApply(scene.run, outcome?.message ?? '');
  if (rejected?.kind === 'snapshot') {
    const { node, index, t: at } = rejected.apply;
    return result('apply', 'broken', { kind: 'snapshotRejected', node, index, at }, [rejected.apply], node);
  }
  if (check === 'snapshot') return null;
  const rules = new ApplyRules(isComplete);
  const breaches = lines
    .flatMap((line): ApplyBreach | [] => rules.check(line) ?? [])
    .filter(({ rule }) => (rule === 'appliesDiffer') === (check === 'applyConflict'));
  // Only some tests reject a repeated apply.
  const breach =
    rejected === null
      ? (breaches.find(({ rule }) => rule !== 'applyRepeated') ?? breaches[0])
      : breaches.find(({ index, witnesses }) =>
          rejected.kind === 'conflict'
            ? index === rejected.apply.index
            : witnesses.at(-1) === rejected.apply.line,
        );
  if (breach === undefined)
    return rejected?.kind === 'order' ? unexpectedApply(rejected.apply, rejected.expected) : null;
  const { rule, index, at, node, witnesses } = breach;
  const applies = rejected?.kind === 'conflict' ? [rejected.apply, rejected.other] : [];
  const overruns = applies.flatMap((apply) => {
    const save = saveOfEntry(scene.run, lines, { node: apply.node, index, until: apply });
    return save?.requestEnd === undefined
      ? []
      : `At ${secondsOf(save)}, ${nameOf(apply.node)} ${describeEvent(save)}`;
  });
  const origins = applies.flatMap((apply) => {
    const origin = misplacedFrom(scene.run, apply);
    return origin === undefined
      ? []
      : `Start returned index ${origin} for the command that ${nameOf(apply.node)} applied`;
  });
  const message = [breach.message, ...overruns, ...origins].join('. ');
  return {
    link: 'apply',
    status: 'broken',
    evidence: { kind: 'applyViolation', rule, message, index, at },
    at,
    node,
    witnesses,
  };
}

/** The rules allow several indexes after a restart or a snapshot, but the tester expects exactly one. */
function unexpectedApply(apply: Apply, expected: number | undefined): LinkResult {
  const { node, index, t: at } = apply;
  const reason = expected === undefined ? 'rejected it as out of order' : `expected index ${expected}`;
  const message = `${nameOf(node)} applied index ${index}, but the tester ${reason}`;
  return result(
    'apply',
    'broken',
    { kind: 'applyViolation', rule: 'applyOutOfOrder', message, index, at },
    [apply],
    node,
  );
}

function commitInMinority({ run, group, changed }: Scene): LinkResult | null {
  const start = run.starts.findLast(({ isLeader }) => isLeader);
  if (start === undefined || group.length >= run.majority || start.t < changed.t - IN_FLIGHT_MS) return null;
  const apply = run.applies.find(({ index, t }) => index === start.index && t >= changed.t - IN_FLIGHT_MS);
  if (apply === undefined) return null;
  const { node, index, t: at } = apply;
  const evidence = {
    kind: 'committedInMinority',
    node,
    index,
    at,
    connected: group.length,
    size: run.nodes.length,
  } as const;
  return result('commit', 'broken', evidence, [changed, start, apply], start.node);
}

function leaderInMinority({ run, group, changed }: Scene): LinkResult | null {
  if (group.length >= run.majority) return null;
  const requests = run.calls.filter(({ type }) => type !== 'RequestVote');
  const earlier = new Set(
    requests.filter(({ sent }) => sent.t < changed.t + IN_FLIGHT_MS).map(({ term }) => term),
  );
  const call = requests.find(({ term }) => !earlier.has(term));
  if (call === undefined) return null;
  const { from: leader, term, sent } = call;
  const evidence = {
    kind: 'ledInMinority',
    leader,
    term,
    at: sent.t,
    connected: group.length,
    size: run.nodes.length,
  } as const;
  return result('election', 'broken', evidence, [changed, sent], leader);
}

function reusedIndex({ run }: Scene): LinkResult | null {
  const given = new Map<string, (typeof run.starts)[number]>();
  for (const start of run.starts.filter(({ isLeader }) => isLeader)) {
    const { node: leader, term, index, command } = start;
    const first = given.get(`${term} ${index} ${leader}`);
    given.set(`${term} ${index} ${leader}`, start);
    if (first?.command === undefined || command === undefined || first.command === command) continue;
    const evidence = {
      kind: 'indexReused',
      leader,
      term,
      index,
      commands: [first.command, command],
    } as const;
    return result('append', 'broken', evidence, [first, start], leader);
  }
  return null;
}
