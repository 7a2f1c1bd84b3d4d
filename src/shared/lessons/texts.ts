// The names such as `$leader` that the texts of a lesson may have. They are replaced by what really happened.

import { reports } from '../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../engine/protocol/control/node-status.ts';
import type { ProcessState } from '../../../engine/protocol/control/process-view.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import { type ClusterView, outageMsOf } from '../../analysis/model/cluster-view.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { listed } from '../../checkers/messages/sentences.ts';
import { highestTerm, type Observation, roleOf } from './expectation.ts';
import { recentRates } from './settled-rate.ts';

interface Name {
  means: string;
  /** `ordinal` is the digit of `$dead1` to `$dead9`. `$dead0` equals `$dead`. */
  value(seen: Observation, ordinal?: number): string;
}

const UNKNOWN = 'unknown';
const count = (value: number) => value.toLocaleString('en-US');
const nodes = (ids: readonly number[]) =>
  listed([...ids].sort((a, b) => a - b).map((id) => `n${id}`)) || 'nobody';

/** Without the `$`. docs/reference/lesson-format.md lists them; a test compares the two. */
export const NAMES: Readonly<Record<string, Name>> = {
  leader: { means: 'the current leader', value: ({ view }) => nodes(leadersOf(view)) },
  former: {
    means: 'the leader before the latest one, or the only leader so far once it no longer leads',
    value: ({ former }) => (former === null ? 'nobody' : `n${former}`),
  },
  term: { means: 'the highest term', value: ({ view }) => count(highestTerm(view)) },
  followers: {
    means: 'the followers',
    value: ({ view }) =>
      nodes(view.nodes.filter((node) => roleOf(node) === 'follower').map(({ process }) => process.nodeId)),
  },
  dead: {
    means: 'the nodes that are down',
    value: ({ view }, ordinal) =>
      nodes(ordinal ? deadInOrder(view).slice(ordinal - 1, ordinal) : deadInOrder(view)),
  },
  paused: { means: 'the paused nodes', value: ({ view }) => nodes(idsInState(view, 'paused')) },
  newest: {
    means: 'the node that was added last',
    value: ({ newest }) => nodes(newest === null ? [] : [newest]),
  },
  committed: {
    means: 'the highest commit index',
    value: ({ view }) =>
      count(
        Math.max(
          0,
          ...view.nodes.map(({ status, lastWords }) => (status ?? lastWords)?.raft.commitIndex ?? 0),
        ),
      ),
  },
  holders: {
    means: 'the nodes that store the entry at that index',
    value: ({ view }) => {
      const logs = view.nodes.flatMap(({ status, lastWords }) => status ?? lastWords ?? []);
      const index = Math.max(0, ...logs.map(({ raft }) => raft.commitIndex));
      const terms = logs.map(({ raft }) => (raft.commitIndex === index ? termAt(raft, index) : null));
      const term = terms.find((known) => known !== null);
      // A leader that was cut off may have another entry in its place. Snapshots hold only what is committed.
      const holds = ({ raft }: NodeStatus) =>
        raft.commitIndex === index ||
        (raft.lastIndex >= index && (term === undefined || termAt(raft, index) === term));
      return nodes(
        logs.filter((status) => holds(status) && isOnDisk(status, index)).map(({ nodeId }) => nodeId),
      );
    },
  },
  gap: {
    means: 'how long writes were unavailable, as in the result of the last failover',
    value: ({ view }) => {
      const ms = lastOutageMs(view);
      if (ms === null) return UNKNOWN;
      return ms >= 999.5 ? `${(ms / 1000).toFixed(ms < 9995 ? 2 : 1)} s` : `${Math.round(ms)} ms`;
    },
  },
  rate: {
    means: 'the writes per second over the last 2 s',
    value: ({ view }) => {
      const rates = recentRates(view);
      if (rates === null) return UNKNOWN;
      const quoted = rates.isSettled ? [rates.latest] : [rates.low, rates.high];
      return quoted.map((rate) => count(Math.round(rate))).join(' to ');
    },
  },
  acknowledged: {
    means: "the number of writes acknowledged to the lesson's client",
    value: ({ writes }) => count(writes.acknowledged),
  },
  unknown: {
    means: 'the number of writes with an unknown outcome',
    value: ({ writes }) => count(writes.unknown),
  },
  lost: {
    means: 'the number of acknowledged writes that were missing at the last check',
    value: ({ writes }) => (writes.lost === null ? UNKNOWN : count(writes.lost)),
  },
};

/** Returns the figure of the result that includes the last failover, or else the length of that failover's outage. */
function lastOutageMs({ failovers, faultResult }: ClusterView): number | null {
  const gap = failovers.at(-1);
  if (gap?.firstAcknowledgedAt == null) return null;
  const { startedAt = Infinity, verdict } = faultResult ?? {};
  const isIncluded = gap.firstAcknowledgedAt >= startedAt;
  return isIncluded && verdict?.availability.kind === 'gap' ? verdict.availability.totalMs : outageMsOf(gap);
}

const NODE_NAMES = ['leader', 'former', 'dead', 'paused', 'newest'];
const NODES_NAMES = ['followers', 'holders'];

/** `$leader leads` -> `n2 leads`, and `$$HOME` -> `$HOME`. Without an observation, `[the current leader] leads`. */
export function fillText(text: string, seen: Observation | null): string {
  const unescaped = text.replace(/\$\$([a-z]{2,})/gi, (written, name: string) =>
    Object.hasOwn(NAMES, name) ? written : `$${name}`,
  );
  const quoted = seen && text.includes('$lost') ? asOfLastCheck(seen) : seen;
  return replaceNames(unescaped, (name, ordinal) =>
    quoted
      ? (NAMES[name]?.value(quoted, ordinal) ?? '')
      : `[${name === 'former' ? 'the former leader' : NAMES[name]?.means}]`,
  );
}

/** Omits the writes since the last read-back, about which `$lost` states nothing. */
function asOfLastCheck(seen: Observation): Observation {
  const { writes } = seen;
  return { ...seen, writes: { ...writes, acknowledged: writes.checked ?? writes.acknowledged } };
}

/** The same for a command, which takes one node: the first of several that are dead or paused. */
export function fillCommand(text: string, seen: Observation): string {
  return replaceNames(text, (name, ordinal) => {
    // A command of an existing lesson may store the text `$rate`.
    if (name === 'rate') return '$rate';
    const value = NAMES[name]?.value(seen, ordinal) ?? '';
    return NODE_NAMES.includes(name) ? value.replace(/\W.*$/, '') : value;
  });
}

/** The text as it may be once its names are filled in: whether it makes sense can be told before anything has happened. */
export function sampleText(text: string): string {
  return replaceNames(text, (name) =>
    name === 'rate'
      ? '$rate'
      : NODE_NAMES.includes(name)
        ? 'n1'
        : NODES_NAMES.includes(name)
          ? 'n1 and n2'
          : `<${name}>`,
  );
}

/** Other words with a `$` stay as they are, because a value may have one. */
function replaceNames(text: string, nameValue: (name: string, ordinal?: number) => string): string {
  return text.replace(/\$([a-z]+)((?<=\$dead)\d)?/gi, (written, name: string, digit?: string) =>
    Object.hasOwn(NAMES, name) ? nameValue(name, digit ? Number(digit) : undefined) : written,
  );
}

/** The first name in a text that is not one of NAMES, or null. A single letter, as in `$n$`, and `$$word` are text. */
export function unknownName(text: string): string | null {
  for (const [, name = ''] of text.matchAll(/(?<!\$)\$([a-z]{2,})/gi))
    if (!Object.hasOwn(NAMES, name)) return name;
  return null;
}

/** Returns false if the node reports that it has the entry only in memory, as when its disk is full. */
function isOnDisk(status: NodeStatus, index: number): boolean {
  if (!reports(status, 'log') || !reports(status, 'disk')) return true;
  return Math.max(status.disk.syncedIndex, status.raft.lastIncludedIndex) >= index;
}

/** Null when the entry is in a snapshot by now. */
function termAt({ logTerms }: NodeStatus['raft'], index: number): number | null {
  return logTerms.findLast(([first]) => first <= index)?.[1] ?? null;
}

export function idsInState({ nodes }: ClusterView, ...states: readonly ProcessState[]): readonly NodeId[] {
  return nodes.flatMap(({ process }) => (states.includes(process.state) ? [process.nodeId] : []));
}

/** Returns the nodes that are down, in the order in which they went down. */
export function deadInOrder(view: ClusterView): readonly NodeId[] {
  const exitedAt = (nodeId: NodeId): number =>
    view.nodes.find(({ process }) => process.nodeId === nodeId)?.process.exit?.at ?? 0;
  return idsInState(view, 'crashed', 'stopped').toSorted((a, b) => exitedAt(a) - exitedAt(b));
}

function leadersOf(view: Observation['view']): readonly number[] {
  const leader = latestClaimant(view);
  return leader === null ? [] : [leader.process.nodeId];
}
