// The keys of the cluster: a list that is as long as it likes, and everything about one of them.

import { Download, Ellipsis, KeyRound, Plus, RotateCw, Trash2, Upload, X } from 'lucide-react';
import { type Ref, useMemo, useRef, useState } from 'react';
import { reports } from '../../../../engine/protocol/control/engine-profile.ts';
import { PATTERN_CHARACTERS } from '../../../shared/key-view.ts';
import { restoredWords } from '../../actions/backup-actions.ts';
import { pickFile } from '../../actions/files.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { Button, IconButton } from '../../components/button.tsx';
import { Confirm } from '../../components/confirm.tsx';
import { EmptyState } from '../../components/empty-state.tsx';
import { MenuButton, type MenuEntry } from '../../components/menu.tsx';
import { TemporaryClusterNote } from '../../components/temporary-cluster-note.tsx';
import {
  useActions,
  useAttached,
  useInterface,
  useMode,
  usePanel,
  useStateOf,
  useStoreOf,
  useView,
} from '../../hooks/panel-context.tsx';
import { useEmptiedByEscape } from '../../hooks/use-escape.ts';
import { useSize } from '../../hooks/use-size.ts';
import { count } from '../../model/text/format.ts';
import { lookForKeysAgain } from '../../store/interface-store.ts';
import { KEYS_STATE, type KeyWork } from '../../store/keys-state.ts';
import { DeleteKeys } from './delete-keys.tsx';
import { KeyDetails } from './key-details.tsx';
import { useKeyDraft } from './key-draft.ts';
import { KeyEditor } from './key-editor.tsx';
import { KeyList } from './key-list.ts';
import { KeyRows } from './key-rows.tsx';
import { useChanges } from './use-changes.ts';

export function KeysPanel() {
  const { tape } = usePanel();
  const isPast = useMode().time === 'past';
  const isStepping = useView(({ step }) => step !== undefined);
  if (!isPast) return isStepping ? <KeysInStepMode /> : <Keys />;
  return (
    <EmptyState
      icon={<KeyRound size={20} />}
      title="Keys are not available during playback"
      action={<Button onClick={() => tape.live()}>Back to live</Button>}
    >
      The Disk tab shows the entries at the playback position.
    </EmptyState>
  );
}

function KeysInStepMode() {
  return (
    <EmptyState
      icon={<KeyRound size={20} />}
      title="The key browser is not available in step mode"
      action={<ActionButton command={{ type: 'step', isOn: false }}>Leave step mode</ActionButton>}
    >
      Choose Write or Read on a node, or run set and get in the console.
    </EmptyState>
  );
}

function Keys() {
  const { ui } = usePanel();
  const store = useStoreOf(KEYS_STATE);
  const { listKeys } = useActions();
  const filter = useStateOf(KEYS_STATE, (state) => state.keyFilter);
  const selected = useStateOf(KEYS_STATE, (state) => state.selectedKey);
  const isWriting = useStateOf(KEYS_STATE, (state) => state.isWritingNewKey);
  const { draft, begin } = useKeyDraft(null);
  const [isDeleting, setDeleting] = useState(false);
  const changes = useChanges();
  const filterField = useRef<HTMLInputElement>(null);
  const place = useSize<HTMLDivElement>();
  // Whatever a pattern fits, etcd looks at all keys: in a cluster of somebody else only when a person asks, or changes keys.
  const isOnDemand = useAttached() !== null && PATTERN_CHARACTERS.test(filter);
  const looks = useInterface(({ keyLooks }) => (isOnDemand ? keyLooks : 0));
  // biome-ignore lint/correctness/useExhaustiveDependencies: another look is another list.
  const list = useMemo(() => new KeyList(filter, listKeys), [filter, listKeys, looks]);
  const write = () => {
    if (draft === null) begin(null);
    store.setState({ isWritingNewKey: true });
  };
  return (
    <div className="keys">
      <div className="flex min-w-0 flex-col border-r border-line">
        <Head
          filter={filter}
          filterField={filterField}
          onLookAgain={isOnDemand ? () => lookForKeysAgain(ui) : null}
          onWrite={write}
          onDelete={() => setDeleting(true)}
        />
        <TemporaryClusterNote className="border-b border-line px-3 py-0.5" />
        <WorkLine />
        <div ref={place.ref} className="min-h-0 flex-1 overflow-y-auto">
          <KeyRows
            key={`${looks} ${filter}`}
            list={list}
            height={place.size.height}
            changes={isOnDemand ? null : changes}
            selected={selected}
            onOpen={(keyFilter) => {
              // The list is replaced, so the focus moves to the filter, where Esc leaves the group.
              filterField.current?.focus();
              store.setState({ keyFilter });
            }}
            onSelect={(key) => store.setState({ selectedKey: key, isWritingNewKey: false })}
          />
        </div>
      </div>
      {isWriting && draft !== null ? (
        <KeyEditor
          name={null}
          current={null}
          onClose={(written) =>
            store.setState({ isWritingNewKey: false, selectedKey: written ?? store.getState().selectedKey })
          }
        />
      ) : selected === null ? (
        <EmptyState icon={<KeyRound size={20} />} title="No key selected">
          Select a key to see its value on each node.
        </EmptyState>
      ) : (
        <KeyDetails key={selected} name={selected} changes={changes} />
      )}
      <RestoreDialog />
      {isDeleting ? <DeleteKeys list={list} onClose={() => setDeleting(false)} /> : null}
    </div>
  );
}

interface HeadProps {
  filter: string;
  filterField: Ref<HTMLInputElement>;
  /** Null: the list follows changes by itself. */
  onLookAgain: (() => void) | null;
  onWrite: () => void;
  onDelete: () => void;
}

function Head(props: HeadProps) {
  const store = useStoreOf(KEYS_STATE);
  const actions = useActions();
  const isCounted = useView(({ nodes }) =>
    nodes.every(({ status }) => status === null || reports(status, 'keyCount')),
  );
  // A node that is cut off or paused says how many there were.
  const total = useView(({ nodes }) => {
    const told = nodes.flatMap(({ status }) => status?.keyspace ?? []);
    return told.sort((one, other) => other.revision - one.revision)[0]?.keys ?? 0;
  });
  const escapeProps = useEmptiedByEscape(props.filter, (keyFilter) => store.setState({ keyFilter }));
  const isBusy = useStateOf(KEYS_STATE, ({ keyWork }) => keyWork !== null && keyWork.stop !== null);
  const entries: readonly MenuEntry[] = [
    {
      ...({ kind: 'item', label: 'Back up all keys', icon: <Download size={14} /> } as const),
      disabled: isBusy,
      onSelect: () => void actions.backUpKeys(),
    },
    {
      ...({ kind: 'item', label: 'Restore a backup…', icon: <Upload size={14} /> } as const),
      disabled: isBusy,
      onSelect: () => pickFile((file) => void actions.checkBackup(file)),
    },
    { kind: 'separator', id: 'delete' },
    {
      ...({ kind: 'item', tone: 'danger', icon: <Trash2 size={14} /> } as const),
      label: props.filter === '' ? 'Delete all keys…' : `Delete keys matching ${props.filter}…`,
      disabled: isBusy || (isCounted && total === 0),
      onSelect: props.onDelete,
    },
  ];
  return (
    <div className="flex h-9 shrink-0 items-center gap-1 border-b border-line px-3">
      <input
        ref={props.filterField}
        className="field min-w-0 flex-1 font-mono"
        placeholder="Prefix or pattern"
        title="A prefix such as user: or a pattern with * or ?"
        aria-label="Filter keys by prefix or pattern"
        maxLength={1000}
        spellCheck={false}
        value={props.filter}
        onChange={(event) => store.setState({ keyFilter: event.target.value })}
        {...escapeProps}
      />
      <span className="shrink-0 px-1.5 text-small text-faint" data-testid="keys-total">
        {isCounted ? `${count(total)} ${total === 1 ? 'key' : 'keys'}` : ''}
      </span>
      {props.onLookAgain === null ? null : (
        <IconButton name="Refresh" icon={<RotateCw size={14} />} onClick={props.onLookAgain} />
      )}
      <IconButton name="New key" icon={<Plus size={14} />} onClick={props.onWrite} />
      <MenuButton label="All keys" align="end" entries={entries}>
        <Button size="small" kind="quiet" data-shape="icon" aria-label="Back up, restore or delete keys">
          <Ellipsis size={14} />
        </Button>
      </MenuButton>
    </div>
  );
}

/** The backup is whole; nothing of it is written yet. */
function RestoreDialog() {
  const store = useStoreOf(KEYS_STATE);
  const actions = useActions();
  const checked = useStateOf(KEYS_STATE, (state) => state.checkedBackup);
  if (checked === null) return null;
  const { keys, takenAt } = checked;
  const { keys: restored } = actions.restoredOf(checked);
  return (
    <Confirm
      confirmation={{
        title: `Restore ${count(keys)} ${keys === 1 ? 'key' : 'keys'}?`,
        description: `The backup was taken on ${new Date(takenAt).toLocaleString()}.`,
        details: [
          ...(restored === 0 ? [] : [`The restore resumes after the ${count(restored)} already restored.`]),
          'Existing keys with the same names are overwritten. Other keys are kept.',
        ],
        confirm: 'Restore',
        onConfirm: () => void actions.restoreKeys(checked),
      }}
      onClose={() => store.setState({ checkedBackup: null })}
    />
  );
}

/** Long work on keys: how far it is, and how it ended. */
function WorkLine() {
  const actions = useActions();
  const begun = useBegunRestore();
  const work = useStateOf(KEYS_STATE, (state) => state.keyWork) ?? begun;
  if (work === null) return null;
  const { words, share, stop, goOn } = work;
  return (
    <div role="status" className="relative flex shrink-0 items-center gap-2 border-b border-line px-3 py-1">
      <span className="selectable min-w-0 flex-1 break-words">{words}</span>
      {goOn === undefined ? null : (
        <Button size="small" onClick={goOn}>
          Resume
        </Button>
      )}
      {stop === null ? (
        <IconButton name="Close" icon={<X size={13} />} onClick={actions.closeKeyWork} />
      ) : (
        <Button size="small" onClick={stop}>
          Stop
        </Button>
      )}
      {share === null ? null : (
        <span
          className="absolute bottom-0 left-0 h-0.5 bg-accent"
          style={{ width: `${Math.min(100, share * 100)}%` }}
        />
      )}
    </div>
  );
}

/** A restore in this cluster whose page is gone. */
function useBegunRestore(): KeyWork | null {
  const actions = useActions();
  const clusterId = useView((view) => view.clusterId);
  const begun = useStateOf(KEYS_STATE, (state) => state.begunRestore);
  if (begun === null || begun.clusterId !== clusterId) return null;
  const { restored, keys, fileName } = begun;
  return {
    words: `${restoredWords(restored, keys)} To resume, select ${fileName} again.`,
    ...{ share: null, stop: null },
    goOn: () => pickFile((file) => void actions.checkBackup(file, true)),
  };
}
