// What a recording or a live cluster of another program calls a fault at the moment that is shown.
import { useShallow } from 'zustand/react/shallow';
import { faultsInForce, type LastingFault } from '../model/cluster/active-faults.ts';
import { useCluster, useMode, useTape } from './panel-context.tsx';

export function useToldFaults(): readonly LastingFault[] {
  const { cluster } = useMode();
  const isRecording = cluster === 'recording';
  const marks = useTape(({ outline }) => (isRecording || cluster === 'lab' ? outline?.marks : undefined));
  return useCluster(
    useShallow(({ pastAt }) =>
      marks === undefined ? [] : faultsInForce(marks, pastAt ?? Number.MAX_VALUE, !isRecording),
    ),
  );
}
