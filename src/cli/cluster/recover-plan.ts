// Decides what `quorumlab recover` keeps, and describes that decision as text and as JSON.
import { basename } from 'node:path';
import type { Survivor } from '../../../engine/node/disk/survivor.ts';
import { DecodeError } from '../../../engine/protocol/bytes/decode-error.ts';
import { decodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { describeCommand } from '../../../engine/protocol/operations/command-text.ts';
import { type Entry, EntryKind, type NodeId } from '../../../engine/raft/types.ts';
import { counted } from '../../analysis/model/counted.ts';
import { describeDiscarded, entryRange } from '../../shared/history-conflict.ts';
import { UsageError } from '../../shared/usage-error.ts';
import type { PeerFlag } from './peers-option.ts';
import { chooseRevision } from './recover-revision.ts';
import { damageLines, type Source, shownPath } from './recover-source.ts';

export interface RecoverFlags {
  to?: string;
  dryRun?: true;
  yes?: true;
  committedOnly?: true;
  id?: number;
  peers?: PeerFlag[];
  tls?: true;
  allowPlaintext?: true;
  bumpRevision?: number;
  json?: true;
}

export interface Plan {
  source: Source;
  flags: RecoverFlags;
  /** Null if the directory does not reveal it. */
  survivorId: NodeId | null;
  /** The ID of the new node. */
  nodeId: NodeId;
  /** The last entry whose effect the new cluster has. */
  keptIndex: number;
  /** The revision at which the new cluster begins. */
  revision: number;
}

const LISTED_IN_TEXT_MAX = 10;
const LISTED_IN_JSON_MAX = 1000;

export function planRecovery(source: Source, flags: RecoverFlags): Plan {
  const { owner, folder, committedIndex, lastIndex } = source.survivor;
  const named = /(?:^|-)n([1-9]\d{0,3})$/.exec(basename(folder))?.[1];
  const survivorId = owner?.nodeId ?? (named === undefined ? null : Number(named));
  if (source.isCluster && (flags.id !== undefined || flags.peers !== undefined))
    throw new UsageError(
      '--id and --peers do not apply to a local cluster. Omit them, or specify the directory of each node',
    );
  const nodeId = source.isCluster ? 1 : (flags.id ?? survivorId ?? 1);
  if (flags.peers?.some(({ id }) => id === nodeId) === false)
    throw new UsageError(
      `--peers does not list the new node, n${nodeId}. Add it, or choose its ID with --id`,
    );
  const revision = chooseRevision(source.survivor.highestIndex, flags.bumpRevision, Date.now());
  const keptIndex = flags.committedOnly ? committedIndex : lastIndex;
  if (keptIndex === 0)
    throw new UsageError(
      'no entry is known to be committed, so the new cluster would be empty. Omit --committed-only',
    );
  return { source, flags, survivorId, nodeId, keptIndex, revision };
}

export function planReport({ source, flags, survivorId, nodeId, revision }: Plan): object {
  const { survivor } = source;
  const { committedIndex, lastIndex, lastTerm, damage, owner } = survivor;
  const entries = listUnknown(survivor, LISTED_IN_JSON_MAX);
  const unknown = { from: committedIndex + 1, to: lastIndex, kept: !flags.committedOnly, entries };
  return {
    source: survivor.shown,
    sourceNodeId: survivorId,
    sourceClusterId: owner?.clusterId ?? null,
    committedIndex,
    lastIndex,
    lastTerm,
    unknown: lastIndex > committedIndex ? unknown : null,
    missing: source.lost,
    discarded: source.discarded.map(({ folder, from, to }) => ({
      path: shownPath(source.nodes, folder),
      from,
      to,
    })),
    damage,
    sources: source.nodes.map((node) => ({
      path: node.shown,
      damage: node.damage,
      divergedFrom: node.divergedFrom || null,
    })),
    skipped: source.skipped,
    layout: source.isCluster ? 'cluster' : 'node',
    nodeId,
    revision,
  };
}

export function planLines(
  plan: Plan,
  counts: { keys: number; keysWithTtl: number; sessions: number },
): string[] {
  const { source, nodeId, revision } = plan;
  const { committedIndex, lastIndex } = source.survivor;
  const { lost, nodes } = source;
  const damage = damageLines(nodes);
  const skipped = source.skipped.map((name) => `${name}: not read; add it as an argument to merge it`);
  const cause = nodes.length > 1 ? 'missing or conflicting' : 'missing from this node';
  const missing = lost === null ? [] : [`${entryRange(lost.from, lost.to)}: ${cause}, possibly acknowledged`];
  return [
    ...section('Source', sourceLines(plan)),
    ...section('Skipped', skipped),
    ...section('Committed', [
      committedIndex === 0 ? 'no entry is known to be committed' : `${entryRange(1, committedIndex)}: kept`,
    ]),
    ...section('Unknown', unknownLines(plan)),
    ...section('Diverged', divergedLines(source)),
    ...section('Lost', [
      ...missing,
      `every write after entry ${lastIndex} that the other members committed; their number is unknown`,
    ]),
    ...section('Damage', damage.length === 0 ? ['none found'] : damage),
    ...section('Result', [
      `a new cluster with the single voter n${nodeId}, which rejects all old members`,
      `${counted(counts.keys, 'key')} (${counts.keysWithTtl} with a TTL) and ${counted(counts.sessions, 'session')}`,
      `keys keep their revisions; new revisions start after ${revision}, and older watches cannot resume`,
    ]),
    '',
    'Recover only if the majority is permanently lost. If it returns, it runs as a second cluster with different data.',
    ...(source.isCluster || nodes.length > 1
      ? []
      : ['If several nodes survive, specify all their directories to merge their logs.']),
  ];
}

function sourceLines({ source, survivorId }: Plan): string[] {
  const { survivor, nodes } = source;
  const end = ({ lastIndex, lastTerm }: Survivor): string => `last entry ${lastIndex}, last term ${lastTerm}`;
  const cluster = survivor.owner === null ? '' : ` of cluster ${survivor.owner.clusterId}`;
  const name = survivorId === null ? 'a node' : `n${survivorId}`;
  const { voters = [], votersOutgoing = [], learners = [] } = survivor.configuration ?? {};
  const isVoter = voters.length === 0 || [...voters, ...votersOutgoing].includes(survivorId ?? 0);
  const role = learners.includes(survivorId ?? 0) ? 'was a learner' : 'was not a member at its last entry';
  return [
    `${survivor.shown}: ${name}${cluster}, ${end(survivor)}`,
    ...nodes.flatMap((node) =>
      node.folder === survivor.folder ? [] : `compared with: ${node.shown}, ${end(node)}`,
    ),
    ...nodes
      .filter(({ owner }) => nodes.length > 1 && !owner?.origin)
      .map(({ shown }) => `${shown} has no cluster UID; make sure that it belongs to this cluster`),
    ...(isVoter || survivorId === null ? [] : [`${name} ${role}, so it can be far behind the voters`]),
    ...(votersOutgoing.length > 0
      ? ['a membership change was in progress; the new membership replaces it']
      : []),
  ];
}

/** A fence without a discarded history is reported too, because the files cannot show every difference. */
function divergedLines({ nodes, discarded }: Source): string[] {
  const nameOf = (folder: string): string => shownPath(nodes, folder);
  const fenced = nodes.filter(
    ({ folder, divergedFrom }) => divergedFrom !== 0 && !discarded.some((each) => each.folder === folder),
  );
  return [
    ...discarded.map(
      (each) => `${describeDiscarded(each, nameOf)}: DISCARDED; they belong to another history`,
    ),
    ...fenced.map(
      ({ shown, divergedFrom }) =>
        `${shown} is fenced against n${divergedFrom}, but its files show no conflict with the kept history`,
    ),
  ];
}

function unknownLines({ source: { survivor }, flags }: Plan): string[] {
  const { committedIndex, lastIndex } = survivor;
  if (lastIndex === committedIndex) return ['none'];
  const listed = listUnknown(survivor, LISTED_IN_TEXT_MAX);
  const more = lastIndex - committedIndex - listed.length;
  return [
    `${entryRange(committedIndex + 1, lastIndex)}: ${flags.committedOnly ? 'DISCARDED' : 'kept'}; clients may or may not have received an acknowledgment`,
    ...listed.map(({ index, description }) => `  ${index}  ${description}`),
    ...(more > 0 ? [`  and ${more} more; "quorumlab wal dump" lists them`] : []),
    flags.committedOnly
      ? 'omit --committed-only to keep them'
      : '--committed-only discards them, which can lose acknowledged writes',
  ];
}

function listUnknown(
  { entries, committedIndex }: Survivor,
  countMax: number,
): { index: number; term: number; description: string }[] {
  return entries
    .filter(({ index }) => index > committedIndex && index <= committedIndex + countMax)
    .map((entry) => ({ index: entry.index, term: entry.term, description: describeEntry(entry) }));
}

function describeEntry({ kind, data }: Entry): string {
  if (kind !== EntryKind.command)
    return kind === EntryKind.configuration ? 'membership change' : 'no-op entry';
  try {
    return describeCommand(decodeProposal(data).command);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return 'a command that this version cannot decode';
  }
}

function section(heading: string, lines: readonly string[]): string[] {
  return lines.map((line, at) => `${(at === 0 ? heading : '').padEnd(11)}${line}`);
}
