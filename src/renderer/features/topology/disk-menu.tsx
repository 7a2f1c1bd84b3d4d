// The disk's part of a node's menu: every fault that it can be given, what it can lose, and what must be asked
// before it happens.
import { Database, HardDrive, Zap } from 'lucide-react';
import {
  figureOfFault,
  NAMED_DISK_FAULTS,
  type NamedDiskFault,
  namedDiskFault,
} from '../../../../engine/protocol/control/faults.ts';
import type { NumberQuestion } from '../../components/ask-number.tsx';
import type { Confirmation } from '../../components/confirm.tsx';
import type { MenuEntry } from '../../components/menu.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import type { Actions } from '../../store/actions.ts';

const ICON = 14;

const FAULTS = Object.keys(NAMED_DISK_FAULTS) as NamedDiskFault[];
const isOfSyncs = (name: NamedDiskFault) => namedDiskFault(name).operations.includes('sync');
const SYNC_FAULTS = FAULTS.filter(isOfSyncs);
const OTHER_FAULTS = FAULTS.filter((name) => !isOfSyncs(name));

/** What an entry wants to know before it does anything. */
export type Question =
  | { kind: 'number'; question: NumberQuestion }
  | { kind: 'confirm'; confirmation: Confirmation }
  | { kind: 'fault' }
  | { kind: 'removal' };

export interface DiskInMenu {
  nodeId: number;
  running: boolean;
  alive: boolean;
  /** The entries of its log at this moment, as far as it has said. */
  log: () => { first: number; last: number };
  ask: (question: Question) => void;
}

type Item = Extract<MenuEntry, { kind: 'item' }>;

const item = (entry: Omit<Item, 'kind'>): MenuEntry => ({ kind: 'item', ...entry });

export function snapshotEntry(actions: Actions, { nodeId, running }: DiskInMenu): MenuEntry {
  return item({
    label: 'Snapshot now',
    hint: 'a long log is cut',
    icon: <Database size={ICON} />,
    disabled: !running,
    onSelect: () => void actions.snapshot(nodeId),
  });
}

export function powerCutEntry(actions: Actions, { nodeId, running }: DiskInMenu): MenuEntry {
  return item({
    label: 'Power cut',
    hint: 'unsynced is lost',
    icon: <Zap size={ICON} />,
    tone: 'danger',
    disabled: !running,
    onSelect: () => void actions.powerCut(nodeId),
  });
}

export function diskEntry(actions: Actions, disk: DiskInMenu): MenuEntry {
  return {
    kind: 'sub',
    label: 'Disk',
    icon: <HardDrive size={ICON} />,
    entries: [
      ...SYNC_FAULTS.map((name) => faultEntry(actions, disk, name)),
      { kind: 'separator', id: 'writes' },
      ...OTHER_FAULTS.map((name) => faultEntry(actions, disk, name)),
      item({ label: 'Another fault…', disabled: !disk.running, onSelect: () => disk.ask({ kind: 'fault' }) }),
      { kind: 'separator', id: 'damage' },
      ...damageEntries(actions, disk),
    ],
  };
}

function faultEntry(actions: Actions, { nodeId, running, ask }: DiskInMenu, name: NamedDiskFault): MenuEntry {
  const { label, hint } = NAMED_DISK_FAULTS[name];
  const range = figureOfFault(name);
  const apply = (figure?: number) => void actions.applyDisk(nodeId, name, namedDiskFault(name, figure));
  if (range === undefined) return item({ label, hint, disabled: !running, onSelect: () => apply() });
  const { unit, usual, min, max } = range;
  const question: NumberQuestion = {
    ...{ title: label, unit, initial: usual, min, max },
    description: `On ${nodeName(nodeId)}'s disk, until the fault is removed.`,
    confirm: 'Apply fault',
    onAnswer: apply,
  };
  const figures = [usual / 10, usual / 2, usual * 2, usual * 10];
  const offered = figures.map((figure) =>
    item({ label: `${range.label} ${figure} ${unit}`, disabled: !running, onSelect: () => apply(figure) }),
  );
  const other = item({
    label: `${range.label}…`,
    disabled: !running,
    onSelect: () => ask({ kind: 'number', question }),
  });
  return { kind: 'sub', label, entries: [...offered, other] };
}

function damageEntries(actions: Actions, { nodeId, alive, log, ask }: DiskInMenu): MenuEntry[] {
  const name = nodeName(nodeId);
  const when = alive
    ? ` ${name} goes on with what it has in memory; the damage shows when it starts again.`
    : '';
  const record = ({ first, last }: ReturnType<typeof log>): NumberQuestion => ({
    title: `Which entry of ${name}'s log shall be damaged?`,
    description: `One bit of its record on disk is turned.${when}`,
    unit: 'index',
    initial: last,
    min: first,
    max: last,
    confirm: 'Turn a bit',
    onAnswer: (index) => void actions.corruptRecord(nodeId, Math.floor(index)),
  });
  return [
    item({
      label: 'Corrupt a log record',
      hint: alive ? 'shows at restart' : 'any',
      onSelect: () => void actions.corruptRecord(nodeId),
    }),
    item({ label: 'Corrupt entry…', onSelect: () => ask({ kind: 'number', question: record(log()) }) }),
    item({
      label: 'Wipe folder…',
      tone: 'danger',
      onSelect: () => ask({ kind: 'confirm', confirmation: wipeConfirmation(actions, nodeId, alive) }),
    }),
  ];
}

export function wipeConfirmation(actions: Actions, nodeId: number, alive: boolean): Confirmation {
  const name = nodeName(nodeId);
  return {
    title: `Wipe ${name}'s folder?`,
    description: `${alive ? `${name} is killed, and its` : 'Its'} log, snapshots and votes are gone for good.`,
    details: [
      'Until it has caught up, the others are all that remembers what was acknowledged: without a majority of them the cluster stops, rather than elect a leader that might lack something.',
      `Started again, ${name} first hears the term of the others, then follows without a vote, and votes once it has everything back (rule E14). Wiping a second node meanwhile is refused.`,
    ],
    confirm: `Wipe ${name}`,
    cancel: 'Keep it',
    onConfirm: () => void actions.wipe(nodeId),
  };
}
