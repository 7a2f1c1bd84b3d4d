// The label in the middle of a link: its round trip and condition, and behind it the menu to break and heal it.
import {
  ArrowLeft,
  ArrowRight,
  ArrowRightLeft,
  CircleSlash,
  Scissors,
  Timer,
  TriangleAlert,
  Wand2,
} from 'lucide-react';
import { memo, useState } from 'react';
import { LINK_EFFECTS } from '../../../../engine/protocol/control/faults.ts';
import { AskNumber, type NumberQuestion } from '../../components/ask-number.tsx';
import { MenuButton, type MenuEntry } from '../../components/menu.tsx';
import { type LinkState, linkCondition, linkFaultsInWords } from '../../model/cluster/links.ts';
import type { Point } from '../../model/cluster/topology-layout.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { shortCount } from '../../model/text/format.ts';
import type { Actions } from '../../store/actions.ts';
import { useActions, useActivity, useCan } from '../../store/panel-context.tsx';

const ICON = 14;

export interface LinkMenuProps {
  link: LinkState;
  middle: Point;
  /** Shown as a dot, until the link has a fault or the pointer is over it. */
  quiet: boolean;
  /** There is room for one figure. */
  brief: boolean;
  /** There is room for a sign only. */
  crowded: boolean;
  /** Its link is not drawn, and it shows only when the keyboard comes to it. */
  unseen: boolean;
  open: boolean;
  onOpenChange: (key: string, open: boolean) => void;
}

export const LinkMenu = memo(function LinkMenu({
  link,
  middle,
  quiet,
  brief,
  crowded,
  unseen,
  open,
  onOpenChange,
}: LinkMenuProps) {
  const actions = useActions();
  const canBreak = useCan('links');
  const canLose = useCan('loss');
  const [question, setQuestion] = useState<NumberQuestion | null>(null);
  const entriesPerSecond = useActivity((activity) => {
    const there = activity[link.a]?.lanes.get(link.b)?.entriesPerSecond ?? 0;
    const back = activity[link.b]?.lanes.get(link.a)?.entriesPerSecond ?? 0;
    return shortCount(Math.round(Math.max(there, back)));
  });
  const condition = linkCondition(link);
  const label = `Link ${nodeName(link.a)}–${nodeName(link.b)}`;
  const words = wordsOf(link, entriesPerSecond);
  const face = {
    className: 'link-label',
    'data-testid': `link-${link.a}-${link.b}`,
    'data-condition': condition,
    'data-quiet': quiet && condition === 'whole' && (link.connected || !link.runs.a || !link.runs.b),
    'data-crowded': crowded && condition !== 'whole',
    'data-unseen': unseen,
    style: { left: middle.x, top: middle.y },
    children: (
      <>
        {condition === 'cut' || condition === 'halfCut' ? <Scissors size={12} /> : null}
        {condition === 'faulty' ? <TriangleAlert size={12} /> : null}
        <span className="link-words">{brief ? briefly(words) : words}</span>
      </>
    ),
  };
  if (!canBreak) return <span {...face} title={`${label}: ${words}`} />;
  return (
    <>
      <MenuButton
        label={label}
        align="center"
        entries={entriesOf({ actions, link, canLose, ask: setQuestion })}
        open={open}
        onOpenChange={(next) => onOpenChange(`${link.a}-${link.b}`, next)}
      >
        <button type="button" aria-label={`${label}: ${words}`} {...face} />
      </MenuButton>
      {question === null ? null : <AskNumber question={question} onClose={() => setQuestion(null)} />}
    </>
  );
});

/** `84 entries/s · 48 ms` as `84/s`. */
function briefly(words: string): string {
  const [first = words] = words.split(' · ');
  return first.replace(' entries/s', '/s').replace('no connection', 'no link').replace('slowed by ', '+');
}

function wordsOf(link: LinkState, entriesPerSecond: string): string {
  switch (linkCondition(link)) {
    case 'cut':
      return 'cut';
    case 'halfCut': {
      const lane = link.forward.cut ? link.forward : link.backward;
      return `${nodeName(lane.from)} → ${nodeName(lane.to)} cut`;
    }
    case 'faulty':
      return linkFaultsInWords(link);
    case 'whole': {
      const trip = link.roundTripMs === null ? '' : `${link.roundTripMs} ms`;
      const rate = entriesPerSecond === '0' ? '' : `${entriesPerSecond} entries/s`;
      const idle = link.connected ? 'idle' : 'no connection';
      return [rate, trip].filter((part) => part !== '').join(' · ') || idle;
    }
  }
}

function entriesOf({
  actions,
  link,
  canLose,
  ask,
}: {
  actions: Actions;
  link: LinkState;
  canLose: boolean;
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
    { kind: 'label', label: `Link ${nameA}–${nameB}` },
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
    ...Object.values(LINK_EFFECTS).flatMap(({ label, summary, figures: [figure], of }): MenuEntry[] => {
      if (figure === undefined || (of().kind !== 'delay' && !canLose)) return [];
      const { unit, max, usual } = figure;
      const breakLink = (given: number) => void actions.breakLink(at, peer, of(given));
      const question: NumberQuestion = {
        ...{ title: `Link ${nameA}–${nameB}: ${label.toLowerCase()}`, description: summary, unit },
        ...{ initial: usual.at(-1) ?? 1, min: 1, max, confirm: 'Apply', onAnswer: breakLink },
      };
      const choices = usual.map(
        (given): MenuEntry => ({
          kind: 'item',
          label: `${given} ${unit}`,
          disabled: neither,
          onSelect: () => breakLink(given),
        }),
      );
      const other: MenuEntry = {
        kind: 'item',
        label: 'Another figure…',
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
      disabled: link.faults.length === 0,
      onSelect: () => void actions.healLink(link),
    },
  ];
}

function iconOf(unit: string) {
  return unit === 'ms' ? <Timer size={ICON} /> : <CircleSlash size={ICON} />;
}
