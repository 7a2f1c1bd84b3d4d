// The actions on the link between two nodes.
import { LINK_EFFECTS, type LinkEffect } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import type { LaneState, LinkState } from '../cluster/links.ts';
import { nodeName } from '../text/appearance.ts';
import { type Action, type ActionEntry, target } from './action.ts';

export function linkCommand(
  from: NodeId,
  to: NodeId,
  effect: LinkEffect = { kind: 'cut' },
): Extract<ConsoleCommand, { type: 'link' }> {
  return { type: 'link', from: target(from), to: target(to), direction: 'both', effect };
}

export function linkActions({ a, b, forward, backward }: LinkState): ActionEntry[] {
  const lanes = [forward, backward];
  const ifCut = (isCut: boolean) => (isCut ? 'The link is already cut.' : undefined);
  const cutLane = ({ from, to, cut }: LaneState): Action => ({
    label: `Cut ${nodeName(from)} → ${nodeName(to)}`,
    command: { ...linkCommand(from, to), direction: 'outbound' },
    obstacle: ifCut(cut),
  });
  const holdLane = ({ from, to, cut }: LaneState): Action => ({
    label: `From ${nodeName(from)} to ${nodeName(to)}`,
    command: { type: 'hold', next: { from: target(from), to: target(to), type: 'AppendEntries' } },
    obstacle: ifCut(cut),
  });
  const effects = Object.values(LINK_EFFECTS).flatMap(({ label, figures: [range], of }): ActionEntry[] => {
    if (range === undefined) return [];
    const choices = range.usual.map((value) => ({
      label: range.unit === '%' ? `${value}%` : `${value} ${range.unit}`,
      command: linkCommand(a, b, of(value)),
    }));
    const custom: Action = { label: 'Custom…', command: linkCommand(a, b, of(1)), input: 'number' };
    return [{ label, entries: [...choices, custom] }];
  });
  return [
    {
      label: 'Cut both ways',
      tone: 'danger',
      command: linkCommand(a, b),
      obstacle: ifCut(forward.cut && backward.cut),
    },
    ...lanes.map(cutLane),
    { label: 'Hold the next AppendEntries', entries: lanes.map(holdLane) },
    ...effects,
    { label: 'Heal this link', command: { type: 'healLinks', links: [target(a), target(b)] } },
  ];
}
