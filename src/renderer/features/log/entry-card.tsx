// What an entry is and what has become of it, node by node.
import type { EntryMoment } from '../../../../engine/protocol/control/entry-view.ts';
import { NodeTag } from '../../components/node-tag.tsx';
import { TableHead } from '../../components/table-head.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { bytes, count, listed, milliseconds } from '../../model/text/format.ts';
import { useIsThirdParty } from '../../store/findings.ts';
import {
  useAttached,
  useCluster,
  useIsSandbox,
  useIsSimulated,
  useTape,
} from '../../store/panel-context.tsx';
import { showsOwnCluster } from '../../store/tape-cursor.ts';
import { riskAt, riskText } from './durability.ts';
import {
  commitMs,
  type EntryHistory,
  historyAt,
  isFromBeginning,
  type LifeRow,
  withoutGuesses,
} from './entry-life.ts';
import { committedWords, isCommitted, type Logs, termAt } from './node-logs.ts';
import type { Chosen } from './paint-log.ts';
import { useCommands } from './use-commands.ts';
import { useEntry, usePastHistory } from './use-entry.ts';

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
  const holders = logs.nodes.filter((other) => termAt(other, index) === term).map((other) => other.nodeId);
  const atRisk = logs.nodes.flatMap((other) => {
    const risk = holders.includes(other.nodeId) ? riskAt(other, index) : undefined;
    return risk === undefined ? [] : { nodeId: other.nodeId, text: riskText(risk, other) };
  });
  return (
    <>
      <p className="font-medium">
        Entry {count(index)} on {nodeName(nodeId)}
        {term === 0 ? '' : `, term ${term}`}
      </p>
      <Facts
        {...{ index, term, holders }}
        atRisk={atRisk}
        keepers={[...holders, ...logs.nodes.flatMap((each) => (index < each.firstIndex ? each.nodeId : []))]}
        nodeIds={logs.nodes.map((each) => each.nodeId)}
        isCommitted={isCommitted(logs, log, index)}
      />
    </>
  );
}

interface FactsProps {
  index: number;
  term: number;
  holders: readonly number[];
  /** The holders that do not have the entry safely on disk, and why. */
  atRisk: readonly { nodeId: number; text: string }[];
  /** With those that have it in a snapshot. */
  keepers: readonly number[];
  /** All are asked: in the past, those that held it then may have it only in their snapshots by now. */
  nodeIds: readonly number[];
  isCommitted: boolean | null;
}

function Facts({ index, term, holders, atRisk, keepers, nodeIds, isCommitted }: FactsProps) {
  const at = useCluster(({ pastAt }) => pastAt);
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
  const tookMs = history ? commitMs(history, author) : null;
  // Newer than what the nodes say of their logs ten times a second.
  const { committed, rows = [] } = past ?? said ?? {};
  const isDone = isCommitted || committed !== undefined;
  const after = isDone && tookMs !== null && !isSandbox ? ` after ${milliseconds(tookMs)}` : '';
  const having = rows.flatMap(({ nodeId, received }) => (received === undefined ? [] : nodeId));
  const stored = [...new Set([...holders, ...having])]
    .filter((id) => !atRisk.some(({ nodeId }) => nodeId === id))
    .sort((a, b) => a - b);
  const facts = [
    `${committedWords(isDone || isCommitted)}${after}.`,
    ...(stored.length === 0 ? [] : [`Stored on ${listed(stored.map(nodeName))}.`]),
    ...atRisk.map(({ nodeId, text }) => `On ${nodeName(nodeId)}: ${text}.`),
  ].join(' ');
  return (
    <>
      {words !== undefined ? (
        <p className="selectable my-2 max-h-40 rounded bg-sunken p-2 overflow-y-auto font-mono break-words">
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
        <Life
          history={{ ...history, rows: history.rows.filter(({ nodeId }) => nodeIds.includes(nodeId)) }}
          firstAt={firstAt}
          isWhole={isFromBeginning(history, author)}
        />
      )}
    </>
  );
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

const STEPS = ['sent', 'received', 'synced', 'acknowledged', 'applied'] as const satisfies (keyof LifeRow)[];

/** Sooner than this no node has lost its folder and is back. */
const LATE_MS = 500;

function Life({ history, firstAt, isWhole }: { history: EntryHistory; firstAt: number; isWhole: boolean }) {
  const isSimulated = useIsSimulated();
  const isLate = history.rows.some(({ received }) => (received ?? firstAt) - firstAt > LATE_MS);
  return (
    <table className="mt-3 w-full text-right [&_th:not(:first-child)]:pl-1">
      <caption className="mb-1 text-left text-small text-faint">
        {isSimulated ? 'Simulated milliseconds' : 'Milliseconds'} since{' '}
        {isWhole ? 'the entry was proposed' : 'the earliest known step'}
        {isLate
          ? '. For a node that received the entry late or twice, the times refer to its current copy'
          : ''}
      </caption>
      <TableHead columns={['Node', 'sent', 'received', 'fsynced', 'acked', 'applied']} />
      <tbody>
        {history.rows.map((row) => (
          <tr key={row.nodeId}>
            <td className="text-left">
              <NodeTag nodeId={row.nodeId} />
            </td>
            {STEPS.map((step) => (
              <td key={step}>{momentWords(row[step], firstAt)}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Empty when it has not happened, `yes` when its time is unknown, or else milliseconds after the first. */
function momentWords(moment: EntryMoment | undefined, firstAt: number): string {
  if (moment === undefined) return '';
  if (moment === null) return 'yes';
  const ms = moment - firstAt;
  return ms >= 100 ? count(ms) : ms.toFixed(ms >= 10 ? 1 : 2);
}
