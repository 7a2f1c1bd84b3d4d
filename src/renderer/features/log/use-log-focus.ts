// The log index that the log views center on.

import type { Logs } from '../../../drawings/logs/node-logs.ts';
import { firstConflict } from '../../../drawings/logs/node-logs.ts';
import { useTape } from '../../hooks/panel-context.tsx';
import { useIsThirdParty, useSelectedFinding } from '../../hooks/use-findings.ts';

/** Returns the index of the finding while its evidence is shown, or else that of a conflict. Null follows the end. */
export function useLogFocus(logs: Logs): number | null {
  const isThirdParty = useIsThirdParty();
  const finding = useSelectedFinding();
  const isAtFinding = useTape(
    ({ at }) =>
      at !== null && finding !== undefined && (finding.witnesses[0] ?? finding).at <= at && at <= finding.at,
  );
  return (isAtFinding ? finding?.index : null) ?? (isThirdParty ? firstConflict(logs) : null);
}
