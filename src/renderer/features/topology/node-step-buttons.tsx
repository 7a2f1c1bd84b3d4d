// The buttons that a node's card has in step mode.
import { Eye, Pencil, Timer } from 'lucide-react';
import type { ReactNode } from 'react';
import type { NodeId } from '../../../../engine/raft/types.ts';
import { Button } from '../../components/button.tsx';
import type { RequestKind } from '../../model/cluster/node-requests.ts';
import { nodeName } from '../../model/text/appearance.ts';

export interface StepAction {
  label: string;
  name: string;
  description: string;
  icon: ReactNode;
  isPrimary?: boolean;
  obstacle?: string | undefined;
  run: () => void;
}

interface StepActionsOptions {
  nodeId: NodeId;
  isLeader: boolean;
  send: (kind: RequestKind) => void;
  timeOut: () => void;
  obstacles: Record<RequestKind | 'timeout', string | undefined>;
}

export function stepActionsOf({
  nodeId,
  isLeader,
  send,
  timeOut,
  obstacles,
}: StepActionsOptions): StepAction[] {
  const name = nodeName(nodeId);
  return [
    {
      label: 'Write',
      name: `Write to ${name}`,
      description: `A client asks ${name} to set the key x to a new number.`,
      icon: <Pencil size={13} />,
      isPrimary: isLeader,
      obstacle: obstacles.write,
      run: () => send('write'),
    },
    {
      label: 'Read',
      name: `Read from ${name}`,
      description: `A client asks ${name} for the value of the key x.`,
      icon: <Eye size={13} />,
      obstacle: obstacles.read,
      run: () => send('read'),
    },
    {
      label: 'Time out',
      name: `Time out ${name}`,
      description: isLeader ? 'The leader sends heartbeats.' : 'The node starts an election.',
      icon: <Timer size={13} />,
      obstacle: obstacles.timeout,
      run: timeOut,
    },
  ];
}

export function StepButton({ action, hasLabel }: { action: StepAction; hasLabel: boolean }) {
  const { label, name, description, icon, isPrimary, obstacle, run } = action;
  return (
    <Button
      size="small"
      kind={isPrimary ? 'primary' : 'plain'}
      aria-label={name}
      title={obstacle ?? `${label}: ${description}`}
      disabled={obstacle !== undefined}
      onClick={run}
    >
      {hasLabel ? label : icon}
    </Button>
  );
}
