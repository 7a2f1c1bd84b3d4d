// The menu of a link's faults.
import { ArrowLeft, ArrowRight, ArrowRightLeft, CircleSlash, Timer, Wand2 } from 'lucide-react';
import { LINK_EFFECTS } from '../../../../engine/protocol/control/faults.ts';
import type { NumberQuestion } from '../../components/ask-number.tsx';
import type { MenuEntry } from '../../components/menu.tsx';
import type { LinkState } from '../../model/cluster/links.ts';
import { nodeName } from '../../model/text/appearance.ts';
import type { Actions } from '../../store/actions.ts';

const ICON = 14;

export function linkEntries({
  actions,
  link,
  canLose,
  isLab = false,
  ask,
}: {
  actions: Actions;
  link: LinkState;
  canLose: boolean;
  /** A router carries the messages of `quorumlab lab`. It can hold one, and the view shows only its cuts. */
  isLab?: boolean;
  ask: (question: NumberQuestion) => void;
}): MenuEntry[] {
  const { a, b } = link;
  const [nameA, nameB] = [nodeName(a), nodeName(b)];
  const { a: aliveA, b: aliveB } = link.hasProcess;
  const neither = !aliveA && !aliveB;
  // A fault is made by a node's process, so an end is chosen that has one.
  const [at, peer] = aliveA ? [a, b] : [b, a];
  const oneWay = (from: number, to: number) =>
    aliveA === (from === a) || !aliveB === (from === a)
      ? actions.cutLink(from, to, 'outbound')
      : actions.cutLink(to, from, 'inbound');
  return [
    {
      kind: 'item',
      label: 'Cut both ways',
      icon: <ArrowRightLeft size={ICON} />,
      tone: 'danger',
      disabled: neither || (link.forward.cut && link.backward.cut),
      onSelect: () => void actions.cutLink(at, peer, 'both'),
    },
    {
      kind: 'item',
      label: `Cut ${nameA} → ${nameB}`,
      icon: <ArrowRight size={ICON} />,
      disabled: neither || link.forward.cut,
      onSelect: () => void oneWay(a, b),
    },
    {
      kind: 'item',
      label: `Cut ${nameB} → ${nameA}`,
      icon: <ArrowLeft size={ICON} />,
      disabled: neither || link.backward.cut,
      onSelect: () => void oneWay(b, a),
    },
    ...(isLab ? [holdEntry(actions, link)] : []),
    ...Object.values(LINK_EFFECTS).flatMap(({ label, summary, figures: [figure], of }): MenuEntry[] => {
      if (figure === undefined || (of().kind !== 'delay' && !canLose)) return [];
      const { unit, max, usual } = figure;
      const breakLink = (given: number) => void actions.breakLink(at, peer, of(given));
      const question: NumberQuestion = {
        title: `Link ${nameA}–${nameB}: ${label.toLowerCase()}`,
        description: summary,
        unit,
        initial: usual.at(-1) ?? 1,
        min: 1,
        max,
        confirm: 'Apply',
        onAnswer: breakLink,
      };
      const choices = usual.map(
        (given): MenuEntry => ({
          kind: 'item',
          label: unit === '%' ? `${given}%` : `${given} ${unit}`,
          disabled: neither,
          onSelect: () => breakLink(given),
        }),
      );
      const other: MenuEntry = {
        kind: 'item',
        label: 'Custom…',
        disabled: neither,
        onSelect: () => ask(question),
      };
      return [{ kind: 'sub', label, icon: iconOf(unit), entries: [...choices, other] }];
    }),
    { kind: 'separator', id: 'heal' },
    {
      kind: 'item',
      label: 'Heal this link',
      icon: <Wand2 size={ICON} />,
      disabled: !isLab && link.faults.length === 0,
      onSelect: () => void (isLab ? actions.removeFault(a, `all:${b}:both`) : actions.healLink(link)),
    },
  ];
}

function holdEntry(actions: Actions, { forward, backward }: LinkState): MenuEntry {
  return {
    kind: 'sub',
    label: 'Hold the next AppendEntries',
    entries: [forward, backward].map(({ from, to, cut }) => ({
      kind: 'item',
      label: `From ${nodeName(from)} to ${nodeName(to)}`,
      disabled: cut,
      onSelect: () => void actions.step({ type: 'hold', next: { from, to, type: 'AppendEntries' } }),
    })),
  };
}

function iconOf(unit: string) {
  return unit === 'ms' ? <Timer size={ICON} /> : <CircleSlash size={ICON} />;
}
