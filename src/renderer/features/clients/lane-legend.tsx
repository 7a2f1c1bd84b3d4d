// The line above the lanes: what lies outside the period, and the meaning of the marks in it.
import type { LaneLayout, PlacedOperation } from '../../../drawings/clients/lane-layout.ts';
import { useIsSimulated } from '../../hooks/panel-context.tsx';
import { count } from '../../model/text/format.ts';

interface LegendProps {
  layout: LaneLayout | null;
  /** The number of lanes that only scrolling shows. */
  hiddenLanes: number;
  /** The number of requests that the nodes counted and that the list lacks. */
  dropped: number;
  onEarlier(): void;
  onLatest(): void;
  /** Null without a violation. */
  onProof: (() => void) | null;
}

const SYMBOLS: readonly [text: string, isUsedBy: (placed: PlacedOperation) => boolean][] = [
  ['◆ takes effect', () => true],
  ['○ changed nothing', ({ operation, effect }) => effect !== undefined && operation.isUnchanged === true],
  ['◇ stale read', ({ operation, effect }) => effect !== undefined && operation.isStale === true],
  ['| released', ({ release }) => release !== undefined],
  ['← missed write', ({ operation }) => typeof operation.missed === 'object'],
];

/** It has one line, because its height decides what the lanes below it show. */
export function LaneLegend({ layout, hiddenLanes, dropped, onEarlier, onLatest, onProof }: LegendProps) {
  const isSimulated = useIsSimulated();
  const { operations = [], earlierCount = 0, laterCount = 0 } = layout ?? {};
  const symbols = SYMBOLS.filter(([, isUsedBy]) => operations.some(isUsedBy));
  const scope = [
    hiddenLanes > 0 && `${count(hiddenLanes)} more ${hiddenLanes === 1 ? 'client' : 'clients'}`,
    dropped > 0 && `${count(dropped)} ${dropped === 1 ? 'request' : 'requests'} not listed`,
    isSimulated && 'simulated',
    'not to scale',
  ];
  return (
    <p className="lanes-legend">
      {earlierCount > 0 ? (
        <button type="button" onClick={onEarlier}>
          {`‹ ${count(earlierCount)} earlier ${earlierCount === 1 ? 'operation' : 'operations'}`}
        </button>
      ) : null}
      {onProof === null ? null : (
        <button type="button" className="font-semibold text-bad" title="Show the proof" onClick={onProof}>
          Not linearizable
        </button>
      )}
      {symbols.map(([text]) => (
        <span key={text}>{text}</span>
      ))}
      <span className="ml-auto truncate text-faint">{scope.filter(Boolean).join(' · ')}</span>
      {laterCount > 0 ? (
        <button type="button" title="Show the latest operations" onClick={onLatest}>
          {`${count(laterCount)} later ›`}
        </button>
      ) : null}
    </p>
  );
}
