// Chooses among the leaders of a failed wait, and the periods without one, what explains the failure.
import { commandLinks } from './command-links.ts';
import type { LinkResult } from './diagnosis.ts';
import { electedLinks, leaderlessLinks } from './election-links.ts';
import { deposedLink, ledLink, outdatedLink, silenceLink } from './leadership-link.ts';
import { ELECTION_MS, type Scene, STEP_MS, type Tenure, undecided } from './scene.ts';

/** How far the command got under one leader. */
interface Attempt {
  tenure: Tenure;
  links: LinkResult[];
}

/** Returns the links from `campaign` on. */
export function leaderLinks(scene: Scene): LinkResult[] {
  const { wait, from, to } = scene;
  const tenures = scene.tenures.filter((tenure) => tenure.to > tenure.from);
  const attempts = tenures.map((tenure) => ({
    tenure,
    links: wait.for === 'leader' ? [] : commandLinks(scene, tenure),
  }));
  // The attempt that got furthest shows which links could hold.
  const ranked = attempts.toSorted((left, right) => left.links.length - right.links.length);
  const best = ranked.findLast(({ links }) => links.at(-1)?.status === 'broken') ?? ranked.at(-1);
  const last = tenures.at(-1);
  if (best === undefined || last === undefined) return withoutLeader(scene, from);
  const followed = withLeader(best.tenure, ledLink(scene, best.tenure), ...best.links);
  const { link, status } = best.links.at(-1) ?? {};
  if (link === 'apply' || (status === 'broken' && (link === 'announcement' || !silenceLink(best.tenure))))
    return followed;
  const leaderlessFrom = tenures.reduce((end, tenure) => Math.max(end, tenure.to), from);
  if (to - leaderlessFrom >= ELECTION_MS) return withoutLeader(scene, leaderlessFrom);
  return silentLeader(scene, last) ?? changingLeaders(scene, attempts) ?? followed;
}

function withLeader(tenure: Tenure, ...links: LinkResult[]): LinkResult[] {
  return [...electedLinks(tenure), ...links];
}

function withoutLeader(scene: Scene, from: number): LinkResult[] {
  for (const tenure of scene.tenures.toReversed()) {
    const outdated = outdatedLink(scene, tenure);
    if (outdated !== null) return withLeader(tenure, outdated);
  }
  return leaderlessLinks(scene, from);
}

function silentLeader(scene: Scene, tenure: Tenure): LinkResult[] | null {
  const silence = silenceLink(tenure);
  if (silence === null) return null;
  const from = Math.max(scene.from, silence.at);
  // A leader that steps down sends nothing that shows it.
  const isLeader = scene.run.starts.some(
    (start) => start.isLeader && start.node === tenure.leader && start.t >= from,
  );
  return isLeader || scene.to - from < ELECTION_MS
    ? withLeader(tenure, silence)
    : leaderlessLinks(scene, from);
}

function changingLeaders(scene: Scene, attempts: readonly Attempt[]): LinkResult[] | null {
  const longest = attempts.reduce((ms, { tenure }) => Math.max(ms, tenure.to - tenure.from), 0);
  const ended = attempts.filter(({ tenure }) => tenure.successor !== undefined);
  const isUnstable =
    scene.wait.for === 'leader' ? longest < STEP_MS : ended.length >= 3 && longest < ELECTION_MS;
  // Without a retry, the command is lost with the only leader that accepted it.
  const holders = attempts.filter(
    ({ links: [first] }) => first?.status === 'held' || first?.evidence.kind === 'neverSent',
  );
  if (!isUnstable && !holders.every((attempt) => ended.includes(attempt))) return null;
  const deposed = deposedLink(
    scene,
    (isUnstable ? ended : holders).map(({ tenure }) => tenure),
  );
  if (deposed === null) return null;
  const { tenure, link } = deposed;
  // A follower that no leader can bring up to date fails first, and times out afterwards.
  const rejecting = holders.filter(({ links }) => links.at(-1)?.evidence.kind === 'rejected');
  const shown = rejecting.find((attempt) => attempt.links.at(-1)?.node === attempt.tenure.successor?.node);
  const rejections = shown?.links.at(-1);
  if (shown && rejections?.evidence.kind === 'rejected' && holders.every(({ links }) => links.length <= 2)) {
    const ending = deposedLink(scene, [shown.tenure]);
    const status = rejecting.length >= 2 ? 'broken' : 'undecided';
    return withLeader(shown.tenure, undecided(ending?.link ?? link), ...shown.links.slice(0, -1), {
      ...rejections,
      evidence: { ...rejections.evidence, repeats: rejecting.length - 1 },
      status,
    });
  }
  return withLeader(tenure, scene.to - scene.from >= STEP_MS ? link : undecided(link));
}
