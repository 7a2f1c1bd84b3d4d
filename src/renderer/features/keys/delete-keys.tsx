// Before many keys are deleted: how many they are, and which.
import { useEffect, useState } from 'react';
import type { ByteString } from '../../../../engine/protocol/bytes/byte-string.ts';
import { Confirm } from '../../components/confirm.tsx';
import { useActions } from '../../hooks/panel-context.tsx';
import { count } from '../../model/text/format.ts';
import { keyWords } from '../../model/text/keys.ts';
import type { KeyList } from './key-list.ts';

const NAMED_KEYS = 6;

interface Counted {
  total: number;
  /** Keys that change after it stay. Null before the first batch. */
  revision: number | null;
  isWhole: boolean;
  trouble: string | null;
}

export function DeleteKeys({ list, onClose }: { list: KeyList; onClose: () => void }) {
  const actions = useActions();
  const { filter } = list;
  const { total, revision, isWhole, trouble } = useCount(filter);
  const words = `${count(total)} ${total === 1 ? 'key' : 'keys'}`;
  const refusal = trouble ?? (isWhole ? (total === 0 ? 'No keys match.' : null) : `${words} counted so far…`);
  const named = list.rows.slice(0, NAMED_KEYS).map(({ key, firstKey }) => keyWords(firstKey ?? key));
  return (
    <Confirm
      refusal={refusal}
      confirmation={{
        title: isWhole ? `Delete ${words}?` : 'Delete keys?',
        description:
          filter === '' ? (
            'No filter is set, so every key in the cluster will be deleted.'
          ) : (
            <>
              All keys matching <code className="font-mono">{filter}</code> will be deleted on all nodes.
            </>
          ),
        details: ['Keys that a client changes from now on are kept.'],
        confirm: 'Delete',
        onConfirm: () => void actions.deleteKeys({ filter, revision: revision ?? 0, total }),
      }}
      onClose={onClose}
    >
      <ul
        hidden={refusal !== null}
        className="mt-3 rounded-md bg-sunken px-2.5 py-1.5 font-mono text-small text-dim"
      >
        {named.map((name) => (
          <li key={name} className="truncate">
            {name}
          </li>
        ))}
        {total > named.length ? <li>and {count(total - named.length)} more</li> : null}
      </ul>
    </Confirm>
  );
}

function useCount(filter: string): Counted {
  const { countKeys } = useActions();
  const [counted, setCounted] = useState<Counted>({
    ...{ total: 0, revision: null, isWhole: false, trouble: null },
  });
  useEffect(() => {
    let isWanted = true;
    const countAll = async () => {
      let [total, revision, after]: [number, number | null, ByteString | null] = [0, null, null];
      do {
        const batch: { count: number; next: ByteString | null; revision: number } = await countKeys({
          filter,
          after,
        });
        [total, revision, after] = [total + batch.count, revision ?? batch.revision, batch.next];
        if (isWanted) setCounted({ total, revision, isWhole: after === null, trouble: null });
      } while (after !== null && isWanted);
    };
    countAll().catch((error: Error) => setCounted((old) => ({ ...old, trouble: error.message })));
    return () => {
      isWanted = false;
    };
  }, [filter, countKeys]);
  return counted;
}
