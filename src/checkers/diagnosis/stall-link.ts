// Decides whether a pause of the whole test process, instead of a node, accounts for a failed wait.
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import type { LinkResult } from './diagnosis.ts';
import type { Evidence } from './evidence.ts';
import type { Moment } from './run.ts';
import { result, type Scene, STEP_MS, timeOnly } from './scene.ts';

/** A pause that ended at `t`. */
type Stall = Moment & { ms: number };

/** No pause can produce this evidence. */
const UNTIMED: readonly Evidence['kind'][] = ['connected', 'twoLeaders', 'startIndexDiffers'];
/** With this share of a wait lost, a correct program can miss the deadline. */
const STALLED_SHARE = 0.25;
/** An election this soon after a pause may result from it. */
const AFTERMATH_MS = 300;
const SILENCE_MS_MIN = 400;
/** Timers that expired during a pause fire within this time of each other. */
const BURST_MS = 30;

/** Returns the link that replaces a chain ending in `last`, or null if no pause puts that chain in doubt. */
export function stallLink(
  scene: Scene,
  last: LinkResult | undefined,
  lines: readonly NumberedLine[],
): LinkResult | null {
  if (last === undefined || UNTIMED.includes(last.evidence.kind)) return null;
  const { wait } = scene;
  const stalls: Stall[] = [];
  for (const { number, line } of lines) {
    const { t, stalledMs: ms } = line;
    if (typeof ms === 'number' && ms > 0 && t > wait.from - AFTERMATH_MS && t - ms < wait.to)
      stalls.push({ line: number, t, ms });
  }
  const [first] = stalls;
  if (first === undefined) return silentRecordingLink(scene, last, lines);
  if (!isAffected(scene, last, stalls)) return null;
  const evidence = {
    kind: 'processStalled',
    ms: stalls.reduce((sum, { ms }) => sum + ms, 0),
    count: stalls.length,
    from: first.t - first.ms,
    to: (stalls.at(-1) ?? first).t,
  } as const;
  return result('majority', wait.for === 'unknown' ? 'undecided' : 'broken', evidence, stalls.slice(0, 3));
}

function isAffected(
  { wait, tenures }: Scene,
  { evidence, status }: LinkResult,
  stalls: readonly Stall[],
): boolean {
  const stalledSince = (from: number): number =>
    stalls.reduce((sum, { t, ms }) => sum + Math.max(0, Math.min(t, wait.to) - Math.max(t - ms, from)), 0);
  if (evidence.kind === 'handlersStuck')
    return evidence.nodes.every(({ since }) => wait.to - since - stalledSince(since) < 1.5 * STEP_MS);
  if (stalledSince(wait.from) > STALLED_SHARE * (wait.to - wait.from)) return true;
  if (status === 'broken' && evidence.kind !== 'deposed') return false;
  const followsStall = (at: number): boolean =>
    stalls.some(({ t, ms }) => at > t - ms && at < t + AFTERMATH_MS);
  if (evidence.kind === 'deposed' && evidence.count === 1) return followsStall(evidence.at);
  const endings = tenures.filter(({ successor, to }) => successor && to > wait.from - AFTERMATH_MS);
  return endings.length > 0 && endings.filter(({ to }) => followsStall(to)).length * 2 >= endings.length;
}

/** Without recorded pauses, a pause appears as a silence after which the timers of a leader and a follower fire together. */
function silentRecordingLink(
  { run }: Scene,
  { evidence }: LinkResult,
  lines: readonly NumberedLine[],
): LinkResult | null {
  if (evidence.kind !== 'deposed' || evidence.how.by !== 'gap' || evidence.count > 2) return null;
  const { at: to, leader, term } = evidence;
  const from = lines.findLast(({ line }) => line.t < to - BURST_MS)?.line.t ?? to;
  const hasResumed = run.calls.some(
    (call) => call.from === leader && call.term === term && Math.abs(call.sent.t - to) <= BURST_MS,
  );
  if (to - from < SILENCE_MS_MIN || !hasResumed) return null;
  return result('majority', 'undecided', { kind: 'recordingSilent', from, to }, [timeOnly(to)]);
}
