// What a recording of another program calls a fault at the moment that is shown.
import { useShallow } from 'zustand/react/shallow';
import { faultsInForce, type LastingFault } from '../model/cluster/active-faults.ts';
import { useCluster, useTape } from '../store/panel-context.tsx';

export function useToldFaults(): readonly LastingFault[] {
  const marks = useTape(({ recording, outline }) => (recording === null ? undefined : outline?.marks));
  return useCluster(
    useShallow(({ pastAt }) => (marks === undefined || pastAt === null ? [] : faultsInForce(marks, pastAt))),
  );
}
