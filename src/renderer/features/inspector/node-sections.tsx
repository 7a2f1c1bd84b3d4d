// What surrounds the node's Raft: its links, its faults and its process. Its disk is in disk-sections.tsx.
import { X } from 'lucide-react';
import { diskFaultWords } from '../../../../engine/protocol/control/faults.ts';
import type { LinkStatus, NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import type { NodeView } from '../../../analysis/model/cluster-view.ts';
import { linkFaultWords } from '../../../shared/action-text.ts';
import { NodeTag } from '../../components/node-tag.tsx';
import { TableHead } from '../../components/table-head.tsx';
import { useActions, useIsSimulated, useRefusal } from '../../hooks/panel-context.tsx';
import { target } from '../../model/actions/action.ts';
import { nodeName, stateLabel } from '../../model/text/appearance.ts';
import { bytes, count, duration, milliseconds, shortCount, UNKNOWN } from '../../model/text/format.ts';
import { Facts, Section } from './section.tsx';

export function FaultsSection({ node }: { node: NodeView }) {
  const actions = useActions();
  const clear = { type: 'faultClear', target: target(node.process.nodeId) } as const;
  const canHeal = useRefusal(clear) === null;
  const chips = [
    ...node.disk.map((fault) => ({ id: fault.id, words: diskFaultWords(fault) })),
    ...node.links.map((fault) => ({ id: fault.id, words: linkFaultWords(fault) })),
  ];
  if (chips.length === 0) return null;
  return (
    <Section title="Active faults">
      <ul className="flex flex-wrap gap-1.5">
        {chips.map(({ id, words }) => (
          <li
            key={id}
            className={`chip h-auto max-w-full whitespace-normal ${canHeal ? 'pr-0.5' : ''}`}
            data-tone="warn"
          >
            <span>{words}</span>
            {canHeal ? (
              <button
                type="button"
                className="grid size-4 shrink-0 place-items-center rounded-full hover:bg-hover"
                aria-label={`Remove fault: ${words}`}
                onClick={() => void actions.perform({ ...clear, faultId: id })}
              >
                <X size={11} />
              </button>
            ) : null}
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** `isDown`: the process has exited, so its connections are closed whatever its last status reported. */
export function LinksSection({ links, isDown }: { links: readonly LinkStatus[]; isDown: boolean }) {
  const isSimulated = useIsSimulated();
  return (
    <Section title={isSimulated ? 'Simulated links' : 'Links'} aside="sent by this node">
      <table className="w-full text-right">
        <TableHead columns={['To', 'State', 'RTT', 'Entries', 'Bytes', 'Dropped']} textColumns={2} />
        <tbody>
          {links.map((link) => (
            <tr key={link.peer} className="align-baseline" title={`${bytes(link.queuedBytes)} queued`}>
              <td className="text-left">
                <NodeTag nodeId={link.peer} />
              </td>
              <td className={`text-left ${link.connected && !isDown ? 'text-dim' : 'text-bad'}`}>
                {link.connected && !isDown ? 'open' : 'closed'}
              </td>
              <td>
                {isSimulated || link.roundTripMs === null || !link.connected || isDown
                  ? UNKNOWN
                  : milliseconds(link.roundTripMs)}
              </td>
              <td>{shortCount(link.entriesSent)}</td>
              <td>{bytes(link.bytesSent)}</td>
              <td className={link.dropped > 0 ? 'text-warn' : 'text-faint'}>{shortCount(link.dropped)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Section>
  );
}

export function ProcessSection({ process, status }: { process: ProcessView; status: NodeStatus | null }) {
  const alive = status !== null;
  // The tape of another program tells only whether it lives.
  if (process.pid === 0 && process.clientAddress === '')
    return (
      <Section title="Process" aside={stateLabel({ process })}>
        {process.exit?.reason}
      </Section>
    );
  if (process.isSimulated)
    return (
      <Section title="Simulated process" aside={stateLabel({ process })}>
        <dl className="grid grid-cols-[auto_1fr] gap-x-4 gap-y-1">
          <Line name="Restarts" value={count(process.restarts)} />
          {process.exit === null ? null : <Line name="Last exit" value={exitWords(process)} />}
        </dl>
      </Section>
    );
  return (
    <Section title="Process" aside={stateLabel({ process })}>
      <Facts
        facts={[
          ['PID', process.pid === 0 ? UNKNOWN : String(process.pid)],
          ['Memory', alive ? bytes(status.process.residentBytes) : UNKNOWN],
          ['Uptime', alive ? duration(status.process.uptimeMs) : UNKNOWN],
          ['Restarts', count(process.restarts)],
        ]}
      />
      <dl className="mt-1 grid grid-cols-[auto_1fr] gap-x-4 gap-y-1">
        <Line name="Client address" value={process.clientAddress} />
        <Line name="Peer address" value={process.peerAddress} />
        {process.dataDir === '' ? null : <Line name="Data directory" value={process.dataDir} />}
        {process.exit === null ? null : (
          <Line
            name={process.state === 'unreachable' ? 'Last error' : 'Last exit'}
            value={exitWords(process)}
          />
        )}
      </dl>
    </Section>
  );
}

function exitWords({ exit, isSimulated }: ProcessView): string {
  if (exit === null) return UNKNOWN;
  if (isSimulated) return exit.reason;
  const how = exit.signal ?? (exit.code === null ? '' : `code ${exit.code}`);
  return how === '' || exit.reason.includes(how) ? exit.reason : `${exit.reason} (${how})`;
}

function Line({ name, value }: { name: string; value: string }) {
  return (
    <>
      <dt className="text-faint">{name}</dt>
      <dd className="selectable truncate text-right font-medium" title={value}>
        {value === '' ? UNKNOWN : value}
      </dd>
    </>
  );
}

export function DownNote({ process }: { process: ProcessView }) {
  const cause =
    process.exit === null || process.exit.reason === process.state ? '' : ` (${exitWords(process)})`;
  return (
    <p className="border-b border-line bg-sunken px-4 py-2 text-dim">
      {nodeName(process.nodeId)} is {stateLabel({ process })}
      {cause}. Last known state:
    </p>
  );
}
