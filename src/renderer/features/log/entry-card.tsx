// What an entry is and what has become of it, node by node.

import { useMemo } from 'react';
import { riskAt } from '../../../drawings/logs/durability.ts';
import {
  type Chosen,
  isCommitted,
  type Logs,
  type NodeLog,
  termAt,
} from '../../../drawings/logs/node-logs.ts';
import { commitMs } from '../../../drawings/write/entry-life.ts';
import { hasEntry } from '../../../drawings/write/write-progress.ts';
import { hasDiskFiles } from '../../../shared/mode.ts';
import {
  useAttached,
  useIsSandbox,
  useMode,
  usePanel,
  useTape,
  useView,
} from '../../hooks/panel-context.tsx';
import { useEntryHistory } from '../../hooks/use-entry.ts';
import { useIsThirdParty } from '../../hooks/use-findings.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { bytes, count, listed, milliseconds } from '../../model/text/format.ts';
import { showOnDisk } from '../../store/disk-state.ts';
import { showWrite } from '../../store/interface-store.ts';
import { showsOwnCluster } from '../../store/tape-cursor.ts';
import { committedWords, riskText } from './entry-text.ts';
import { useCommands } from './use-commands.ts';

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
}

function EntryFacts({ logs, log, index, term }: EntryFactsProps) {
  const { ui } = usePanel();
  const { entry, history, latest, holders, author } = useEntryHistory(logs, index, term);
  const silence = useSilence();
  // A typed write keeps its times after the nodes have discarded them.
  const isTyped = useView(({ writes = [] }) => writes.some((write) => hasEntry(write, index, term)));
  // A sandbox's timings measure nothing, and its disk can report an fsync that did not happen.
  const isSandbox = useIsSandbox();
  const command = useCommands().textOf(index, term);
  const requests = useTape(({ recording }) => recording?.requests?.requests);
  const request = useMemo(
    () => requests?.find(({ entry: own }) => own?.index === index && own.term === term),
    [requests, index, term],
  );
  const words = entry?.words ?? command ?? request?.text;
  const tookMs = history && commitMs(history, author);
  // Newer than what the nodes say of their logs ten times a second.
  const { committed, rows = [] } = latest ?? {};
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
      (history === null && !isTyped) ? null : !isTyped && history?.firstAt === null ? (
        <p className="mt-2 text-dim">{SUMMED_UP}</p>
      ) : (
        <button
          type="button"
          className="mr-3 min-h-6 rounded-sm text-accent hover:underline"
          onClick={() => showWrite(ui, { index, term })}
        >
          Show its replication
        </button>
      )}
      <DiskLink nodeId={log.nodeId} index={index} />
    </>
  );
}

function DiskLink({ nodeId, index }: Chosen) {
  const { stores } = usePanel();
  const mode = useMode();
  if (!hasDiskFiles(mode) || mode.time === 'past') return null;
  return (
    <button
      type="button"
      className="min-h-6 rounded-sm text-accent hover:underline"
      onClick={() => showOnDisk(stores, nodeId, { kind: 'index', index })}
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
const NOT_RECORDED = 'The recording does not include the content of this entry.';
const NOT_SENT = 'The recorded messages do not include the content of this entry.';
const SUMMED_UP =
  'Timings are unavailable for this entry. Nodes keep them for one minute or until a restart. Recordings keep them for one second after an election or a fault.';
