// The legend of the message diagram.
import type { ReactNode } from 'react';
import { ROLE_LINES } from '../../../drawings/diagram/space-time.ts';
import { ROLE_COLOURS } from '../../../drawings/diagram/space-time-scale.ts';

const ROLES = [
  ['leader', 'Leader'],
  ['follower', 'Follower'],
  ['preCandidate', 'Pre-candidate'],
  ['candidate', 'Candidate'],
  ['dead', 'Down'],
] as const;

const OUTCOMES = [
  ['good', 'ok'],
  ['faint', 'failed'],
  ['warn', 'unknown'],
] as const;

export function Legend({ hasNodes }: { hasNodes: boolean }) {
  return (
    <ul className="messages-legend" aria-label="Legend">
      {hasNodes ? <NodeItems /> : null}
      <li className="text-faint">Clients:</li>
      {OUTCOMES.map(([colour, label]) => (
        <Item key={label} colour={colour} label={label}>
          <rect x={0.5} y={1.5} width={13} height={7} fill="currentColor" fillOpacity={0.22} />
        </Item>
      ))}
    </ul>
  );
}

function NodeItems() {
  return (
    <>
      {ROLES.map(([role, label]) => (
        <Item key={role} colour={ROLE_COLOURS[role]} label={label}>
          <path
            d="M0 5h14"
            strokeWidth={ROLE_LINES[role].width}
            strokeDasharray={ROLE_LINES[role].dash?.join(' ')}
          />
        </Item>
      ))}
      <Item
        colour="dim"
        label="Unconfirmed"
        hint="Only the sender or only the receiver recorded the message."
      >
        <path d="M0 5h14" strokeDasharray="3 3" />
      </Item>
      <Item colour="dead" label="Lost">
        <path d="M4 2l6 6m0-6l-6 6" strokeWidth={1.5} />
      </Item>
    </>
  );
}

function Item(props: { colour: string; label: string; hint?: string; children: ReactNode }) {
  return (
    <li title={props.hint}>
      <svg
        width={14}
        height={10}
        stroke="currentColor"
        style={{ color: `var(--${props.colour})` }}
        aria-hidden="true"
      >
        {props.children}
      </svg>
      {props.label}
    </li>
  );
}
