// The menus of a node's card. In step mode, they begin with the node's client requests and its timer.
import { Repeat } from 'lucide-react';
import { useMemo } from 'react';
import { useShallow } from 'zustand/react/shallow';
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import type { MenuEntry } from '../../components/menu.tsx';
import { useActionMenu } from '../../components/use-action-menu.tsx';
import { useActions, useCluster, useMode, useRefusal, useView } from '../../hooks/panel-context.tsx';
import { type ActionList, target } from '../../model/actions/action.ts';
import { diskActions } from '../../model/actions/disk-actions.ts';
import { nodeActions } from '../../model/actions/node-actions.ts';
import { type RequestKind, stepObstacles } from '../../model/cluster/node-requests.ts';
import { isDown } from '../../model/text/appearance.ts';
import { type StepAction, stepActionsOf } from './node-step-buttons.tsx';

interface NodeMenu {
  entries: readonly MenuEntry[];
  diskEntries: readonly MenuEntry[];
  stepActions: readonly StepAction[];
}

export function useNodeMenu(node: NodeView, send: (kind: RequestKind) => void): NodeMenu {
  const { nodeId } = node.process;
  const { perform } = useActions();
  const mode = useMode();
  const { cluster } = mode;
  const platform = useCluster(({ info }) => info?.platform);
  const lists = useMemo((): Record<'all' | 'disk', ActionList> => {
    const own = ({ nodes }: ClusterView) => nodes.filter(({ process }) => process.nodeId === nodeId);
    return {
      all: (mode, view) => own(view).flatMap((current) => nodeActions(mode, view, current, platform)),
      disk: (mode, view) => own(view).flatMap((current) => diskActions(mode, view, current)),
    };
  }, [nodeId, platform]);
  const entries = useActionMenu(lists.all, true);
  const diskEntries = useActionMenu(lists.disk);
  const refusal = useRefusal({ type: 'timeout', target: target(nodeId) });
  const hasSteps =
    useView(({ step }) => step !== undefined) && !isDown(node) && refusal?.code !== 'UNSUPPORTED';
  const obstacles = useView(useShallow((view) => stepObstacles(nodeId, mode, view)));
  const isLeader = node.status?.raft.role === 'leader';
  return useMemo(() => {
    if (!hasSteps) return { entries, diskEntries, stepActions: [] };
    const timeOut = () => void perform({ type: 'timeout', target: target(nodeId) });
    const stepActions = stepActionsOf({ nodeId, isLeader, send, timeOut, obstacles });
    const retry = {
      label: 'Retry the last write here',
      icon: <Repeat size={14} />,
      obstacle: obstacles.retry,
      run: () => send('retry'),
    };
    const steps = [...stepActions, ...(cluster === 'sandbox' ? [retry] : [])].map(
      ({ label, icon, obstacle, run }) =>
        ({ kind: 'item', label, icon, obstacle, disabled: obstacle !== undefined, onSelect: run }) as const,
    );
    return { entries: [...steps, ...entries], diskEntries, stepActions };
  }, [entries, diskEntries, hasSteps, obstacles, perform, nodeId, isLeader, send, cluster]);
}
