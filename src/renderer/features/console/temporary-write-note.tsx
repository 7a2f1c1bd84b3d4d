// The note that a cluster will be deleted, beside the reply to a write.
import { COMMAND_TABLE, readsOnly } from '../../../shared/console/command-table.ts';
import { shortCommandOf } from '../../actions/actions.ts';
import { TemporaryClusterNote } from '../../components/temporary-cluster-note.tsx';
import type { ConsoleEntry } from '../../store/console-state.ts';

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
