// Describes the number that completes a command.

import { DISK_EFFECTS, diskFaultName, LINK_EFFECTS } from '../../../../engine/protocol/control/faults.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import { findTarget, type NodeTarget } from '../../../shared/console/node-target.ts';
import { nodeName } from '../text/appearance.ts';
import { count } from '../text/format.ts';

export interface NumberQuestion {
  title: string;
  description: string;
  range: { unit: string; usual: number; min: number; max: number };
  /** Set for a log index, whose range is only the node's last report. The backend checks it against the disk. */
  isIndex?: true;
  confirm: string;
  commandOf: (value: number) => ConsoleCommand;
}

export function numberQuestionOf(command: ConsoleCommand, view: ClusterView): NumberQuestion | null {
  if (command.type === 'link') {
    const { label, summary, figures, of } = LINK_EFFECTS[command.effect.kind];
    if (figures[0] === undefined) return null;
    return {
      title: `Link ${nameOf(command.from)}–${nameOf(command.to)}: ${label.toLowerCase()}`,
      description: summary,
      range: { ...figures[0], min: 1, usual: figures[0].usual.at(-1) ?? 1 },
      confirm: 'Apply',
      commandOf: (value) => ({ ...command, effect: of(value) }),
    };
  }
  if (command.type === 'fault' && command.target !== null) {
    const { figure, of } = DISK_EFFECTS[command.fault.effect.kind];
    if (figure === undefined) return null;
    return {
      title: diskFaultName(command.fault).replace(/^./, (first) => first.toUpperCase()),
      description: `Applies to ${nameOf(command.target)}'s disk until the fault is removed.`,
      range: figure,
      confirm: 'Apply fault',
      commandOf: (value) => ({ ...command, fault: { ...command.fault, effect: of(value) } }),
    };
  }
  if (command.type !== 'corrupt') return null;
  const node = findTarget(view, command.target);
  const raft = (node?.status ?? node?.lastWords)?.raft;
  const last = Math.max(1, raft?.lastIndex ?? 1);
  return {
    title: `Corrupt an entry in ${nameOf(command.target)}'s log`,
    description: "Flips one bit of the entry's record on disk. The node detects the damage when it restarts.",
    range: { unit: 'index', usual: last, min: raft?.firstIndex ?? 1, max: last },
    isIndex: true,
    confirm: 'Flip a bit',
    commandOf: (value) => ({ ...command, index: value }),
  };
}

/** Returns the number that the user has typed, also with thousands separators, or null if it is no valid answer. */
export function answerTo({ range, isIndex }: NumberQuestion, text: string): number | null {
  if (!/^\s*(\d*|\d{1,3}(,\d{3})+)(\.\d+)?\s*$/.test(text) || text.trim() === '') return null;
  const value = Number(text.replaceAll(',', ''));
  const isValid = isIndex
    ? Number.isSafeInteger(value) && value >= 1
    : value >= range.min && value <= range.max;
  return isValid ? value : null;
}

export function hintOf({ range: { min, max, unit }, isIndex }: NumberQuestion): string {
  const range = `${count(min)} to ${count(max)}`;
  return isIndex
    ? `The node last reported entries ${range}. Its disk can hold more.`
    : `From ${range} ${unit}.`;
}

function nameOf(target: NodeTarget): string {
  return target.kind === 'node' ? nodeName(target.nodeId) : target.kind;
}
