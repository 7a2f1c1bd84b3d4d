// What a recording or a live cluster of another program calls a fault at the moment that is shown.
import { useShallow } from 'zustand/react/shallow';
import { profileOfMode } from '../../shared/mode.ts';
import { faultsInForce, type LastingFault } from '../model/cluster/active-faults.ts';
import { useCluster, useMode, useTape } from './panel-context.tsx';

export function useToldFaults(): readonly LastingFault[] {
  const mode = useMode();
  const isRecording = mode.cluster === 'recording';
  const { isPartial } = profileOfMode(mode);
  const marks = useTape(({ outline }) => (isRecording || isPartial ? outline?.marks : undefined));
  return useCluster(
    useShallow(({ pastAt }) =>
      marks === undefined ? [] : faultsInForce(marks, pastAt ?? Number.MAX_VALUE, !isRecording),
    ),
  );
}
