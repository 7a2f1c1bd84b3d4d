// What an entry is and what has become of it, node by node.
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { hasDiskFiles } from '../../../shared/mode.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { bytes, count, listed, milliseconds } from '../../model/text/format.ts';
import { useIsThirdParty } from '../../store/findings.ts';
import { showOnDisk } from '../../store/interface-store.ts';
import {
  useAttached,
  useCluster,
  useIsSandbox,
  useMode,
  usePanel,
  useTape,
  useView,
} from '../../store/panel-context.tsx';
import { showsOwnCluster } from '../../store/tape-cursor.ts';
import { riskAt, riskText } from './durability.ts';
import { commitMs, historyAt, timedLeader, withoutGuesses } from './entry-life.ts';
import { committedWords, isCommitted, type Logs, type NodeLog, termAt } from './node-logs.ts';
import type { Chosen } from './paint-log.ts';
import { useCommands } from './use-commands.ts';
import { useEntry, usePastHistory } from './use-entry.ts';
import { Waterfall } from './waterfall.tsx';
import type { ClientSpan } from './write-stages.ts';

export function EntryCard({ logs, chosen: { nodeId, index } }: { logs: Logs; chosen: Chosen }) {
  const log = logs.nodes.find((other) => other.nodeId === nodeId);
  const term = log === undefined ? null : termAt(log, index);
  if (log === undefined || term === null) {
    return (
      <p className="text-dim">
        {log !== undefined && index > 0 && index < log.firstIndex
          ? `${nodeName(nodeId)} has compacted this entry into its snapshot.`
          : `${nodeName(nodeId)} has no entry at this index.`}
      </p>
    );
  }
  return (
    <>
      <p className="mb-2 font-medium">
        Entry {count(index)} on {nodeName(nodeId)}
        {term === 0 ? '' : `, term ${term}`}
      </p>
      <EntryFacts key={`${index} ${term}`} logs={logs} log={log} index={index} term={term} />
    </>
  );
}

interface EntryFactsProps {
  logs: Logs;
  /** A log that contains the entry. */
  log: NodeLog;
  index: number;
  term: number;
  client?: ClientSpan;
}

export function EntryFacts({ logs, log, index, term, client }: EntryFactsProps) {
  const nodeIds = logs.nodes.map((each) => each.nodeId);
  const holders = logs.nodes.filter((other) => termAt(other, index) === term).map((other) => other.nodeId);
  const keepers = [...holders, ...logs.nodes.flatMap((each) => (index < each.firstIndex ? each.nodeId : []))];
  const at = useCluster(({ pastAt }) => pastAt);
  const areVotersKnown = useView((view) => hasSameVotersSince(view, index));
  // The nodes that held the entry in the past may have compacted it since, so all nodes are queried.
  const entry = useEntry((at === null ? holders : nodeIds).join(' '), index, term);
  const past = usePastHistory(holders, index);
  const silence = useSilence();
  // A sandbox's timings measure nothing, and its disk can report an fsync that did not happen.
  const isSandbox = useIsSandbox();
  const command = useCommands().textOf(index, term);
  const words = entry?.words ?? command;
  // The nodes say what they know now.
  const said = entry && withoutGuesses(at === null ? entry : historyAt(entry, at), keepers);
  const history = past === null || past.firstAt === null ? (said ?? past) : past;
  const firstAt = history?.firstAt ?? null;
  const author = useTape(
    ({ outline }) => outline?.spans.findLast((span) => span.role === 'leader' && span.term === term)?.nodeId,
  );
  // With a client, the waterfall counts from the request, so a time since the append would contradict it.
  const tookMs = history && client === undefined ? commitMs(history, author) : null;
  // Newer than what the nodes say of their logs ten times a second.
  const { committed, rows = [] } = past ?? said ?? {};
  const isDone = committed !== undefined || isCommitted(logs, log, index);
  const after = isDone && tookMs !== null && !isSandbox ? ` after ${milliseconds(tookMs)}` : '';
  const having = rows.flatMap(({ nodeId, received }) => (received === undefined ? [] : nodeId));
  const facts = [`${committedWords(isDone)}${after}.`, ...storageFacts(logs, index, holders, having)].join(
    ' ',
  );
  return (
    <>
      {words !== undefined ? (
        <p className="selectable mb-2 max-h-40 rounded bg-sunken p-2 overflow-y-auto font-mono break-words">
          {words}
        </p>
      ) : null}
      <p className="text-dim">
        {entry ? `${bytes(entry.sizeBytes)}, ${facts}` : `${facts[0]?.toUpperCase()}${facts.slice(1)}`}
        {entry === null && command === undefined ? ` ${silence}` : ''}
      </p>
      {isSandbox ||
      silence === NOT_TOLD ||
      silence === NOT_SENT ||
      entry === undefined ||
      history === null ? null : firstAt === null ? (
        <p className="mt-2 text-dim">{SUMMED_UP}</p>
      ) : (
        <Waterfall
          history={history}
          firstAt={firstAt}
          leaderId={timedLeader(history, author)}
          nodeIds={logs.nodeIds}
          voters={areVotersKnown ? logs.voters : null}
          client={client}
        />
      )}
      <DiskLink nodeId={log.nodeId} index={index} />
    </>
  );
}

function DiskLink({ nodeId, index }: Chosen) {
  const { ui } = usePanel();
  const mode = useMode();
  if (!hasDiskFiles(mode) || mode.time === 'past') return null;
  return (
    <button
      type="button"
      className="min-h-6 rounded-sm text-accent hover:underline"
      onClick={() => showOnDisk(ui, nodeId, { kind: 'index', index })}
    >
      Show on disk
    </button>
  );
}

/** `receivers` have reported the entry since their last status. */
function storageFacts(
  logs: Logs,
  index: number,
  holders: readonly number[],
  receivers: readonly number[],
): string[] {
  const atRisk = logs.nodes.flatMap((other) => {
    const risk = holders.includes(other.nodeId) ? riskAt(other, index) : undefined;
    return risk === undefined ? [] : { nodeId: other.nodeId, text: riskText(risk, other) };
  });
  const stored = [...new Set([...holders, ...receivers])]
    .filter((id) => !atRisk.some(({ nodeId }) => nodeId === id))
    .sort((a, b) => a - b);
  return [
    ...(stored.length === 0 ? [] : [`Stored on ${listed(stored.map(nodeName))}.`]),
    ...atRisk.map(({ nodeId, text }) => `On ${nodeName(nodeId)}: ${text}.`),
  ];
}

function hasSameVotersSince({ nodes }: ClusterView, index: number): boolean {
  return nodes
    .flatMap(({ status }) => status?.raft ?? [])
    .every((raft) => raft.configurationIndex <= index && raft.configuration.votersOutgoing.length === 0);
}

/** What to say of an entry whose words nobody has told. */
export function useSilence(): string {
  const isOwn = useTape(showsOwnCluster);
  const isAttached = useAttached() !== null;
  const isThirdParty = useIsThirdParty();
  if (isThirdParty) return NOT_SENT;
  if (!isOwn) return NOT_RECORDED;
  return isAttached ? NOT_TOLD : GONE;
}

const GONE = 'The content is unavailable because no running node has this entry in its log.';
const NOT_TOLD = 'An attached cluster does not report the content or timings of entries.';
const NOT_RECORDED = 'Recordings do not include the content of entries.';
const NOT_SENT = 'The recorded messages do not include the content of this entry.';
const SUMMED_UP =
  'Timings are unavailable for this entry. Nodes keep them for one minute or until a restart. Recordings keep them for one second after an election or a fault.';
