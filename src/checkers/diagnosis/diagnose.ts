// Explains a failed test by the first broken link between an election and an apply.

import type { TapeHeader } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import type { Finding } from '../recording/rules.ts';
import { causeOf, isShownBy } from './cause.ts';
import { handlersLink, majorityLink } from './cluster-links.ts';
import type { Diagnosis, LinkResult } from './diagnosis.ts';
import { electedLinks, leaderlessLinks, twoLeadersLinks } from './election-links.ts';
import { failedCheckLink } from './failed-check.ts';
import { type Failure, findFailure } from './failed-wait.ts';
import { failureHistories } from './failure-histories.ts';
import { leaderLinks } from './leader-links.ts';
import { deposedLink, ledLink, silenceLink } from './leadership-link.ts';
import { readRun } from './run.ts';
import { result, type Scene, sceneOf, undecided } from './scene.ts';
import { stallLink } from './stall-link.ts';

/**
 * Returns null unless the `outcome` is a failed or unfinished test, or client operations stopped completing.
 * `lines` are in order of time, and `findings` are the violations that `judgeTape` found in them.
 */
export function diagnose(
  header: Pick<TapeHeader, 'nodes' | 'observed' | 'continues'>,
  lines: readonly NumberedLine[],
  findings: readonly Finding[],
): Diagnosis | null {
  const failure = findFailure(lines);
  if (failure === null || header.nodes.length === 0) return null;
  const { wait } = failure;
  const scene = sceneOf(readRun(header, lines, wait.to), wait);
  const rejected = failedCheckLink(scene, failure, lines, header.continues !== true);
  const links = rejected === null ? chainOf(scene, failure) : [rejected];
  const stall = rejected === null && failure.check === null ? stallLink(scene, links.at(-1), lines) : null;
  if (stall !== null)
    return {
      wait,
      links: [stall],
      broken: stall.status === 'broken' ? stall : null,
      cause: null,
      others: findings,
    };
  const broken = links.find(({ status }) => status === 'broken') ?? null;
  const cause = broken && causeOf(scene, broken, findings);
  const others = findings.filter((finding) => finding !== cause && !(broken && isShownBy(broken, finding)));
  return {
    wait,
    links,
    broken,
    cause,
    others,
    histories: failureHistories(scene.run, lines, failure, broken),
  };
}

function chainOf(scene: Scene, { isUnfinished }: Failure): LinkResult[] {
  const { run, wait, group, from, to } = scene;
  const majority = majorityLink(scene);
  if (majority.status === 'broken') return [majority];
  const handlers = handlersLink(
    scene,
    isUnfinished ? run.nodes.filter((node) => scene.changed.up.has(node)) : group,
  );
  // Outside a wait, the test failed a check of its own, which none of the links is known to affect.
  const hasWaited = wait.for !== 'unknown';
  if (handlers.status === 'broken')
    return [majority, hasWaited || isUnfinished ? handlers : undecided(handlers)];
  if (majority.status !== 'held') return [majority, handlers];
  const unread = run.unread.filter(({ t }) => t >= from && t <= to);
  if (unread.length > 0)
    return [
      majority,
      handlers,
      result('campaign', 'notObserved', { kind: 'notUnderstood', count: unread.length }, [unread[0]]),
    ];
  const rest = twoLeadersLinks(scene) ?? (hasWaited ? leaderLinks(scene) : latestLeaderLinks(scene));
  const isCertain = hasWaited && handlers.status === 'held';
  return [majority, handlers, ...(isCertain ? rest : rest.map(undecided))];
}

/** Describes the state of the cluster at the end of the scene. */
function latestLeaderLinks(scene: Scene): LinkResult[] {
  const tenures = scene.tenures.filter(({ from, to }) => to > from);
  const last = tenures.at(-1);
  if (last === undefined) return leaderlessLinks(scene, scene.from);
  const deposed = tenures.length > 2 || last.to < scene.to ? deposedLink(scene, tenures) : null;
  return [
    ...electedLinks(deposed?.tenure ?? last),
    deposed?.link ?? silenceLink(last) ?? ledLink(scene, last),
  ];
}
