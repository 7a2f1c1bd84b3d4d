// Says that the nodes that are shown are simulated.
import { useIsSimulated } from '../hooks/panel-context.tsx';

export function SimulatedNote({ className = '' }: { className?: string }) {
  return useIsSimulated() ? (
    <p className={`text-small text-dim ${className}`}>Processes, disks and network are simulated.</p>
  ) : null;
}
