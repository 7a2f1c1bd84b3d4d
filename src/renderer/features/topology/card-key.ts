// The key that the nodes' cards show: the last one that the user wrote, with each node's copy and TTL.
import { useEffect, useMemo } from 'react';
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import type { KeyTtl, NodeTtl } from '../../../analysis/model/key-ttl.ts';
import { useCluster, useMode, useStateOf, useStoreOf, useView } from '../../hooks/panel-context.tsx';
import { useKeyCopies } from '../../hooks/use-key-copies.ts';
import type { ComparedCopy } from '../../model/cluster/key-copies.ts';
import type { StateDefinition } from '../../store/stores.ts';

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
  const current = useMemo(() => {
    if (time === 'past') return keyTtl ? { key: keyTtl.key, copies: null, ttls: keyTtl.nodes } : null;
    if (written === null) return null;
    const ttls = keyTtl?.key === written.key ? keyTtl.nodes : [];
    return needsTtl && ttls.length === 0 ? null : { ...written, ttls };
  }, [time, keyTtl, written, needsTtl]);
  return useKeyOfStop(current, written !== null);
}

/** By the number of a stop of the running lesson: when it began, and the key that the cards showed at it. */
const STOP_KEYS_STATE: StateDefinition<{ stopKeys: Record<number, { at: number; key: CardKey | null }> }> = {
  initial: { stopKeys: {} },
};

/** Going back to a lesson's stop replays its first moment, which has no values and precedes the reading of the copies. */
function useKeyOfStop(current: CardKey | null, isRead: boolean): CardKey | null {
  const store = useStoreOf(STOP_KEYS_STATE);
  const isPast = useCluster(({ pastAt }) => pastAt !== null);
  const at = useView(({ lesson }) => lesson?.at ?? 0);
  // A write during the stop is the user's own, and not part of it.
  const number = useView(({ lesson, writes }) => {
    const isAtStop = lesson?.stop !== undefined && lesson.stop.prompt.kind !== 'running';
    return isAtStop && (writes?.at(-1)?.sentAt ?? 0) <= lesson.at ? lesson.stop?.number : undefined;
  });
  useEffect(() => {
    if (isPast || !isRead || number === undefined) return;
    store.setState(({ stopKeys }) => ({ stopKeys: { ...stopKeys, [number]: { at, key: current } } }));
  }, [store, isPast, isRead, number, at, current]);
  const shown = useStateOf(STOP_KEYS_STATE, ({ stopKeys }) => (isPast ? stopKeys[number ?? -1] : undefined));
  // A recording stores times less precisely.
  return shown !== undefined && Math.abs(shown.at - at) <= 1 ? shown.key : current;
}
