// Links a console reply to the drawing of its write.

import { PROFILES, supports } from '../../../../engine/protocol/control/engine-profile.ts';
import type { ConsoleReply } from '../../../shared/contract.ts';
import { useCluster, useMode, usePanel } from '../../hooks/panel-context.tsx';
import { count } from '../../model/text/format.ts';
import { showWrite } from '../../store/interface-store.ts';

/** Renders nothing unless the receipt is that of a write to the cluster that is shown, and its nodes report timings. */
export function WriteLink({ receipt }: { receipt: NonNullable<ConsoleReply['receipt']> }) {
  const { ui } = usePanel();
  const { cluster, engine } = useMode();
  const { index, term, write } = receipt;
  const isShown = useCluster(({ view }) => write !== undefined && write.clusterId === view?.clusterId);
  const hasEntries = cluster === 'own' && supports(PROFILES[engine], 'entries');
  if (!hasEntries || index === null || term === null || !isShown) return null;
  return (
    <button
      type="button"
      className="min-h-6 shrink-0 rounded-sm px-1 font-sans text-small text-accent hover:underline"
      data-testid="write-link"
      title="Show the replication of this write"
      onClick={() => showWrite(ui, { index, term })}
    >
      entry {count(index)}
    </button>
  );
}
