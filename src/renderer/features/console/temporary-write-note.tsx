// The note that a cluster will be deleted, beside the reply to a write and in the Keys tab.
import { COMMAND_TABLE, readsOnly } from '../../../shared/console/command-table.ts';
import { shortCommandOf } from '../../store/actions.ts';
import type { ConsoleEntry } from '../../store/interface-store.ts';
import { useCluster, useMode } from '../../store/panel-context.tsx';

export function TemporaryClusterNote({ className }: { className: string }) {
  const isOwn = useMode().cluster === 'own';
  const isTemporary = useCluster(({ info }) => info?.isStandIn ?? (isOwn && info?.ephemeral));
  if (!isTemporary) return null;
  return (
    <span className={`shrink-0 font-sans text-[11px] leading-3.5 text-warn ${className}`}>
      Temporary cluster: will not be kept
    </span>
  );
}

export function TemporaryWriteNote({ entry }: { entry: ConsoleEntry }) {
  if (!isAcceptedWrite(entry)) return null;
  return <TemporaryClusterNote className="in-[.prompt-bar]:w-[108px] max-[640px]:in-[.prompt-bar]:hidden" />;
}

function isAcceptedWrite({ line, reply }: ConsoleEntry): boolean {
  if (!reply?.ok) return false;
  if (reply.receipt?.write) return true;
  // In step mode, a pending write has no receipt.
  const command = shortCommandOf(line);
  return command !== null && COMMAND_TABLE[command.type].isClient === true && !readsOnly(command);
}
