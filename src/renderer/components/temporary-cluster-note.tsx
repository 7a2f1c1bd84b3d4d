// The note that a cluster will be deleted, beside the reply to a write and in the Keys tab.
import { useCluster, useMode } from '../hooks/panel-context.tsx';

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
