// Links a console reply to the waterfall of its write, and shows that write in the inspector.
import type { ConsoleReply } from '../../../shared/contract.ts';
import { deferred } from '../../components/deferred.tsx';
import { InInspector } from '../../components/inspector-slot.tsx';
import { count, milliseconds } from '../../model/text/format.ts';
import { useCluster, useInterface, useMode, usePanel } from '../../store/panel-context.tsx';
import { termAt } from './node-logs.ts';
import { useLogs } from './use-logs.ts';

const EntryFacts = deferred('EntryFacts');

type Receipt = NonNullable<ConsoleReply['receipt']>;

interface Write {
  receipt: Receipt;
  index: number;
  term: number;
  sentAt: number;
}

/** Returns null unless the receipt is that of a write to the cluster that is shown, and its nodes report timings. */
function useWrite(receipt: Receipt | null): Write | null {
  const { cluster, engine } = useMode();
  const clusterId = useCluster(({ view }) => view?.clusterId);
  if (receipt === null || cluster !== 'own' || engine !== 'quorumlab') return null;
  const { index, term, write } = receipt;
  if (index === null || term === null || write === undefined || write.clusterId !== clusterId) return null;
  return { receipt, index, term, sentAt: write.sentAt };
}

export function WriteLink({ receipt }: { receipt: Receipt }) {
  const { ui } = usePanel();
  const write = useWrite(receipt);
  if (write === null) return null;
  return (
    <button
      type="button"
      className="min-h-6 shrink-0 rounded-sm px-1 font-sans text-small text-accent hover:underline"
      data-testid="write-link"
      title="Show the stages of this write"
      onClick={() => ui.setState({ shownWrite: receipt })}
    >
      entry {count(write.index)}
    </button>
  );
}

export function WriteDetails() {
  const { ui } = usePanel();
  const receipt = useInterface(({ shownWrite }) => shownWrite);
  const write = useWrite(receipt);
  // `InInspector` calls this from a store listener, so an unconditional update would recurse.
  const close = (): void => {
    if (ui.getState().shownWrite !== null) ui.setState({ shownWrite: null });
  };
  if (receipt === null) return null;
  return (
    <InInspector title={`One write: entry ${count(receipt.index ?? 0)}`} onClose={close}>
      <div data-testid="entry">
        {write === null ? (
          <p className="text-dim">This write belongs to a cluster that is not shown.</p>
        ) : (
          <WriteCard key={write.sentAt} write={write} />
        )}
      </div>
    </InInspector>
  );
}

function WriteCard({ write: { receipt, index, term, sentAt } }: { write: Write }) {
  const logs = useLogs();
  const repliedAt = sentAt + receipt.elapsedMs;
  const isReplied = useCluster(({ pastAt }) => pastAt === null || repliedAt <= pastAt);
  const log = logs.nodes.find((each) => termAt(each, index) === term);
  if (log !== undefined) {
    const client = { nodeId: receipt.node, sentAt, repliedAt: isReplied ? repliedAt : undefined };
    return <EntryFacts logs={logs} log={log} index={index} term={term} client={client} />;
  }
  if (!isReplied) return <p className="text-dim">This write is later than the time that is shown.</p>;
  return (
    <p className="text-dim">
      The write took {milliseconds(receipt.elapsedMs)}. Its stages are unavailable because{' '}
      {logs.nodes.some(({ firstIndex }) => index < firstIndex)
        ? 'this part of the log has been compacted into a snapshot.'
        : 'no node reports the entry in its log.'}
    </p>
  );
}
