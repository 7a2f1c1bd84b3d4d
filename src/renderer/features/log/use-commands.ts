// The commands of third-party nodes, which are known only from the messages that carried them.

import type { CommandLog } from '../../../playback/command-log.ts';
import { usePanel, useTape } from '../../hooks/panel-context.tsx';

export function useCommands(): CommandLog {
  const { cluster } = usePanel();
  return useTape(({ recording }) => recording?.commands ?? cluster.commands);
}
