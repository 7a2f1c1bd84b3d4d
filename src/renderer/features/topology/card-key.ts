// The key that the nodes' cards show: the last one that the user wrote, with each node's copy and TTL.
import { useMemo } from 'react';
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import type { KeyTtl, NodeTtl } from '../../../analysis/model/key-ttl.ts';
import { useMode } from '../../hooks/panel-context.tsx';
import { useKeyCopies } from '../../hooks/use-key-copies.ts';
import type { ComparedCopy } from '../../model/cluster/key-copies.ts';

export interface CardKey {
  key: ByteString;
  /** Null in a replay, which has no values. */
  copies: readonly ComparedCopy[] | null;
  ttls: readonly NodeTtl[];
}

/** With `needsTtl`, and in a replay, there is a key only if it has a TTL or has expired. */
export function useCardKey(keyTtl: KeyTtl | undefined, needsTtl: boolean): CardKey | null {
  const { cluster, time } = useMode();
  const written = useKeyCopies(null, cluster === 'own' && time === 'running');
  return useMemo(() => {
    if (time === 'past') return keyTtl ? { key: keyTtl.key, copies: null, ttls: keyTtl.nodes } : null;
    if (written === null) return null;
    const ttls = keyTtl?.key === written.key ? keyTtl.nodes : [];
    return needsTtl && ttls.length === 0 ? null : { ...written, ttls };
  }, [time, keyTtl, written, needsTtl]);
}
