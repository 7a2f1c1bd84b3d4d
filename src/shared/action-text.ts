// The phrases of each kind of action. The result, the top bar, Events, Why?, the cards, the charts and the timeline take
// their words for an action from here. A phrase names only the action's own targets.
import { groupDigits } from '../../engine/protocol/bytes/group-digits.ts';
import { describeTiming } from '../../engine/protocol/control/election-timing.ts';
import {
  type DiskFault,
  diskFaultName,
  diskFaultWords,
  LINK_EFFECTS,
  type LinkFault,
  linkEffectWords,
} from '../../engine/protocol/control/faults.ts';
import type { KillPointReport } from '../../engine/protocol/control/kill-point.ts';
import { messageDelayMs } from '../../engine/protocol/control/pace.ts';
import type { NodeId } from '../../engine/raft/types.ts';
import type { Action, ActionDetails, ActionRequest, PlacedLink } from '../analysis/model/action.ts';
import { describeOutlook } from '../analysis/model/covered-damage.ts';
import { type ExitCause, exitCause } from '../analysis/model/exit-cause.ts';
import { listed } from '../checkers/messages/sentences.ts';
import { armedFaultText, selectionWords, strikeText } from './client-fault-text.ts';
import { nodeName } from './node-names.ts';

type Kind = Action['kind'];
type Of<K> = ActionRequest & { kind: K };

interface Phrases<K> {
  /** The subject of "… failed". */
  label: string;
  /** The action's line in the event log. `names` lists its nodes. */
  line(action: Action & { kind: K }, names: string): string;
  /** The name of a fault on a card or a chart. */
  name?: string | ((fault: ActionDetails & { kind: K }) => string);
  /** A clause for the fault while it lasts. */
  during?(fault: Of<K>): string;
  /** A clause for the fault after its end, if it differs. */
  after?(fault: Of<K>): string;
  /** The fault's row in Events, with its parameters. The default is `after`. */
  row?(fault: Of<K>): string;
  /** The top bar's words for the nodes that have such a fault now. */
  status?(nodeIds: readonly NodeId[]): string;
  /** What the fault has done to any one of its targets. It follows that node's name. */
  effect?: string;
}

const PHRASES: { [K in Kind]: Phrases<K> } = {
  kill: {
    label: 'The kill',
    line({ pids = [], isSimulated }, names) {
      const known = pids.filter((pid) => pid !== 0);
      if (isSimulated) return `Killed ${names} (simulated)`;
      return `SIGKILL sent to ${names}${known.length === 0 ? '' : ` (PID ${known.join(', ')})`}`;
    },
    name: 'killed',
    during: ({ nodeIds }) => `${subject(nodeIds, 'was', 'were')} killed`,
  },
  killAt: {
    label: 'The kill',
    line: ({ point, index }, names) => `${names} reached the kill point ${point} at entry ${index}`,
    during: (fault) => subject(fault.nodeIds, killPointClause(fault)),
  },
  exit: {
    label: 'The exit',
    line: (_, names) => `${names} exited unexpectedly`,
    during({ nodeIds, code, signal }) {
      if (exitCause({ code, signal }) === 'powerCut') return faultClause({ kind: 'powerCut', nodeIds }, true);
      if (code === null && signal === null) return subject(nodeIds, 'exited');
      return subject(nodeIds, `exited ${signal ? `on ${signal}` : `with code ${code}`}`);
    },
  },
  silence: {
    label: 'The silence',
    line: (_, names) => `${names} stopped responding`,
    name: 'unresponsive',
    during: ({ nodeIds }) => subject(nodeIds, 'became unresponsive'),
    status: (nodeIds) => stateClause(nodeIds, 'unresponsive'),
    effect: 'was unresponsive',
  },
  failover: {
    label: 'The failover',
    line: (_, names) => `Writes stopped under leader ${names}`,
    during: ({ nodeIds }) => `Writes stopped under leader ${namesOf(nodeIds)}`,
  },
  pause: {
    label: 'The pause',
    line: ({ bySignal }, names) => `Paused ${names}${bySignal ? ' (SIGSTOP)' : ''}`,
    name: 'paused',
    during: ({ nodeIds }) => `${subject(nodeIds, 'was', 'were')} paused`,
    status: (nodeIds) => stateClause(nodeIds, 'paused'),
    effect: 'was paused',
  },
  resume: {
    label: 'Resuming',
    // An unresponsive node has resumed only when it reports again.
    line: ({ bySignal }, names) => (bySignal ? `SIGCONT sent to ${names}` : `Resumed ${names}`),
  },
  stop: {
    label: 'The shutdown',
    line: (_, names) => `Stopping ${names}`,
    name: 'stopped',
    during: ({ nodeIds }) => `${subject(nodeIds, 'was', 'were')} stopped`,
    effect: 'was stopped',
  },
  restart: {
    label: 'The start',
    line: ({ wasRunning }, names) => `${wasRunning ? 'Restarting' : 'Starting'} ${names}`,
  },
  wipe: {
    label: 'The wipe',
    line: ({ outcome }, names) => `${outcome === 'done' ? 'Wiped' : 'Wiping'} the data directory of ${names}`,
    during: ({ nodeIds, hadDiverged }) =>
      hadDiverged
        ? subject(nodeIds, 'had diverged and was emptied', 'had diverged and were emptied')
        : `${subject(nodeIds, 'was', 'were')} wiped`,
  },
  powerCut: {
    label: 'The power cut',
    line({ seed, nodeIds }, names) {
      const how = seed === null ? 'unsynced data is discarded' : `seed ${seed}`;
      return `Cut the power of ${names}${nodeIds.length > 1 ? ' simultaneously' : ''} (${how})`;
    },
    name: 'lost power',
    during: ({ nodeIds }) => subject(nodeIds, 'lost power'),
  },
  corrupt: {
    label: 'Corrupting a record',
    line: corruptionText,
    name: 'corrupt record',
    during: (fault) => corruptionClause(fault, 'is'),
    after: (fault) => corruptionClause(fault, 'was'),
  },
  disk: {
    label: 'Injecting a disk fault',
    line: ({ fault }, names) => `Disk fault on ${names}: ${diskFaultWords(fault)}`,
    name: ({ fault }) => diskFaultName(fault),
    during: (fault) => `${subject(fault.nodeIds, 'has', 'have')} ${diskNoun(fault, 'do')}`,
    after: (fault) => `${subject(fault.nodeIds, 'had')} ${diskNoun(fault, 'did')}`,
    row: ({ nodeIds, fault }) => nodeIds.map((id) => `${nodeName(id)}: ${injectionWords(fault)}`).join('; '),
    status: (nodeIds) => `disk ${nodeIds.length === 1 ? 'fault' : 'faults'} on ${listOf(nodeIds)}`,
    effect: 'had a disk fault',
  },
  link: {
    label: 'Injecting a link fault',
    line: ({ links }) =>
      `${links.length === 1 ? 'Link' : 'Links'} ${links.map((link) => `${linkName(link, ' ')} ${linkEffectWords(link.fault.effect)}`).join(', ')}`,
    name: ({ links }) =>
      `${listed([...new Set(links.map(({ fault }) => LINK_EFFECTS[fault.effect.kind].adjective))])} link`,
    during: (fault) => linksClause(fault, 'is'),
    after: (fault) => linksClause(fault, 'was'),
    row: ({ nodeIds, links }) =>
      nodeIds
        .map(
          (id) =>
            `${nodeName(id)}: ${links.flatMap(({ nodeId, fault }) => (nodeId === id ? linkFaultWords(fault) : [])).join(', ')}`,
        )
        .join('; '),
  },
  partition: {
    label: 'The partition',
    line: ({ groups }) => `Partitioned the network: ${sidesText(groups)}`,
    during: (fault) => partitionClause(fault, 'is', 'are'),
    after: (fault) => partitionClause(fault, 'was', 'were'),
    row: partitionRow,
    status: (nodeIds) => `Partitioned: ${listOf(nodeIds)} isolated`,
    effect: 'was partitioned',
  },
  armClientFault: { label: "Arming a fault of a client's link", line: armedFaultText },
  disarmClientFaults: { label: 'Disarming', line: () => "Disarmed a fault of a client's link" },
  clientFault: {
    label: "The fault of a client's link",
    line: strikeText,
    name: ({ fault }) =>
      ({ 'lose-request': 'lost request', 'lose-reply': 'lost reply', 'hold-request': 'held request' })[fault],
  },
  releaseRequest: {
    label: 'The release',
    line: (action, names) => `Released the held request${selectionWords(action)} at ${names}`,
  },
  clear: {
    label: 'Removing faults',
    line({ scope, faultId }, names) {
      const all = { all: 'all faults', disk: 'all disk faults', links: 'link faults' }[scope];
      return `Removed ${faultId === undefined ? all : `the fault ${faultId}`} from ${names}`;
    },
  },
  campaign: { label: 'Starting an election', line: (_, names) => `Asked ${names} to start an election` },
  snapshot: { label: 'The snapshot', line: (_, names) => `Asked ${names} to take a snapshot` },
  stepDown: {
    label: 'The leadership transfer',
    line: ({ successor }, names) =>
      `Asked ${names} to transfer leadership${successor ? ` to n${successor}` : ''}`,
  },
  addMember: { label: 'Adding a member', line: (_, names) => `Asked the cluster to add ${names}` },
  promoteMember: { label: 'The promotion', line: (_, names) => `Asked the cluster to promote ${names}` },
  removeMember: {
    label: 'Removing a member',
    line: (_, names) => `Asked the cluster to remove ${names}`,
    after: ({ nodeIds }) => subject(nodeIds, 'left the cluster'),
  },
  heal: { label: 'Heal all', line: () => 'Heal all' },
  repair: { label: 'Repair', line: () => 'Repair: restarting all nodes' },
  reset: { label: 'The reset', line: () => 'Reset: deleting all data' },
  timing: { label: 'The change of timing', line: timingText },
};

/** A recording of a later release can have a kind that the table lacks. */
function phrasesOf(kind: Kind): Phrases<Kind> {
  if (Object.hasOwn(PHRASES, kind)) return PHRASES[kind] as Phrases<Kind>;
  return { label: 'An action', line: () => `The action "${kind}", which this version does not support` };
}

/** Returns the action's line in the event log. */
export function actionText(action: Action): string {
  const { label, line } = phrasesOf(action.kind);
  const names = namesOf(action.nodeIds);
  if (action.outcome !== 'failed') return line(action, names);
  const error = action.error
    ?.replace(/\.$/, '')
    .replace(/^n\d+: /, (prefix) => (action.nodeIds.length === 1 ? '' : prefix));
  return `${label} failed${names && ` on ${names}`}: ${error}`;
}

/** Returns a name such as `slow fsync` or `paused`. */
export function faultName(fault: ActionDetails): string {
  const { name = 'fault' } = phrasesOf(fault.kind);
  return typeof name === 'string' ? name : name(fault);
}

/** Returns a clause such as `n2 is partitioned`. The `nodeIds` of a partition are the nodes that it separates. */
export function faultClause(fault: ActionRequest, isOver: boolean): string {
  const { during, after = during } = phrasesOf(fault.kind);
  return (isOver ? after : during)?.(fault) ?? subject(fault.nodeIds, 'had a fault');
}

export function faultRow(fault: ActionRequest): string {
  return phrasesOf(fault.kind).row?.(fault) ?? faultClause(fault, true);
}

export function faultStatus(kind: Kind, nodeIds: readonly NodeId[]): string {
  return phrasesOf(kind).status?.(nodeIds) ?? `fault on ${listOf(nodeIds)}`;
}

/** Returns the words that follow the name of one target, such as `was partitioned`. Empty if the kind has none. */
export function faultEffect(kind: Kind): string {
  return phrasesOf(kind).effect ?? '';
}

/** Returns the words that follow the name of a node whose process has exited. */
export function exitLabel(cause: ExitCause | null | undefined): string {
  if (cause === 'powerCut') return faultName({ kind: 'powerCut' });
  if (cause === 'diskError') return 'had a disk error';
  return cause === 'killed' ? faultName({ kind: 'kill' }) : 'crashed';
}

/** Returns a clause that follows the leader's name. */
export function killPointClause({ point, index }: Pick<KillPointReport, 'point' | 'index'>): string {
  return point === 'after-commit'
    ? `was killed after it committed entry ${groupDigits(index)}, before any reply`
    : `was killed before it stored or sent entry ${groupDigits(index)}`;
}

/** Returns the nodes with the verb that agrees with them, such as `n1 and n2 are`. */
export function subject(nodeIds: readonly NodeId[], singular: string, plural = singular): string {
  return `${listOf(nodeIds)} ${new Set(nodeIds).size === 1 ? singular : plural}`;
}

/** `n1 and n2 are down`, `3 nodes are down` */
export function stateClause(nodeIds: readonly NodeId[], state: string): string {
  return `${nodeIds.length > 2 ? `${nodeIds.length} nodes are` : subject(nodeIds, 'is', 'are')} ${state}`;
}

/** `n1–n2`, `n1→n2` */
export function linkName({ nodeId, fault: { peer, direction } }: PlacedLink, space = ''): string {
  return [nodeName(nodeId), { both: '–', outbound: '→', inbound: '←' }[direction], nodeName(peer)].join(
    space,
  );
}

/** Describes a link fault as its own node sees it: `link to n2 cut`, `link from n2 slowed by 100 ms`. */
export function linkFaultWords({ direction, peer, effect }: LinkFault): string {
  const way = { both: 'with', outbound: 'to', inbound: 'from' }[direction];
  return `link ${way} ${nodeName(peer)} ${linkEffectWords(effect)}`;
}

function namesOf(nodeIds: readonly NodeId[]): string {
  return nodeIds.map(nodeName).join(', ');
}

function listOf(nodeIds: readonly NodeId[]): string {
  return listed([...new Set(nodeIds)].sort((a, b) => a - b).map(nodeName));
}

function sidesText(groups: Of<'partition'>['groups']): string {
  return groups.map(namesOf).join(' | ');
}

function partitionClause({ nodeIds, groups }: Of<'partition'>, singular: string, plural: string): string {
  return groups.length > 2
    ? `The network ${singular} partitioned into ${sidesText(groups)}`
    : `${subject(nodeIds, singular, plural)} partitioned`;
}

function partitionRow({ nodeIds, groups }: Of<'partition'>): string {
  const others = groups.flat().filter((id) => !nodeIds.includes(id));
  // A single group stands for sides that are unknown.
  if (groups.length === 1 || (groups.length === 2 && groups.flat().length <= 3))
    return `${listOf(nodeIds)} partitioned${others.length === 0 ? '' : ` from ${listOf(others)}`}`;
  const sides = groups.map((side) => side.toSorted((a, b) => a - b));
  return `Partition: ${sidesText(sides.sort(([a = 0], [b = 0]) => a - b))}`;
}

function linksClause({ links }: Of<'link'>, verb: string): string {
  const clauses = links.map((link, position) => {
    const { effect } = link.fault;
    const state = effect.kind === 'loss' ? 'lossy' : linkEffectWords(effect);
    return `${position === 0 ? 'Link' : 'link'} ${linkName(link)} ${verb} ${state}`;
  });
  return listed(clauses);
}

function diskNoun({ fault }: Of<'disk'>, auxiliary: 'do' | 'did'): string {
  if (fault.effect.kind === 'lyingSync') return `fsyncs that ${auxiliary} not reach the disk`;
  return `a ${diskFaultName(fault).replace('disk full', 'full disk')}`;
}

/** Describes only the injection, because no call may have failed yet. */
function injectionWords(fault: DiskFault): string {
  const words = diskFaultWords(fault);
  const isFull = fault.effect.kind === 'error' && fault.effect.code === 'ENOSPC';
  return isFull ? `disk full (${words})` : words.replace('fails', 'was set to fail');
}

function corruptionClause({ nodeIds, index }: Of<'corrupt'>, verb: string): string {
  const entry = index === undefined ? 'A record' : `Entry ${groupDigits(index)}`;
  return `${entry} ${verb} corrupt on ${namesOf(nodeIds)}'s disk`;
}

function corruptionText({ record }: Of<'corrupt'>, name: string): string {
  if (record === undefined) return `Corrupting a record on ${name}'s disk`;
  const where = `bit ${record.bit} at offset ${record.offsetBytes} of ${record.file}`;
  const outlook = record.outlook && `. ${describeOutlook(record.outlook, name)}`;
  const when = outlook ?? (record.wasRunning ? '; the node will detect it at its next start' : '');
  return `Corrupted entry ${record.index} on ${name}'s disk (${where})${when}`;
}

function timingText({ pace, timeouts, election }: Of<'timing'>): string {
  const own = Object.entries(timeouts).map(([id, ms]) => `the election timeout of n${id} is ${ms * pace} ms`);
  const speed =
    pace === 1 ? 'in real time' : `${pace} times slower, with a message delay of ${messageDelayMs(pace)} ms`;
  return [
    `Restarting all nodes to run ${speed}`,
    ...(election ? [describeTiming(election)] : []),
    ...own,
  ].join('; ');
}
