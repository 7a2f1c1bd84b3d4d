// The top bar's controls that inject and heal faults.

import { ChevronDown } from 'lucide-react';
import { supports } from '../../../../engine/protocol/control/engine-profile.ts';
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { isResponsive } from '../../../analysis/model/process-state.ts';
import type { Mode } from '../../../shared/mode.ts';
import { profileOfMode } from '../../../shared/mode.ts';
import { wayOutOf } from '../../../shared/way-out.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { Button, dropSecondClick } from '../../components/button.tsx';
import { MenuButton, type MenuEntry } from '../../components/menu.tsx';
import { useActionMenu } from '../../components/use-action-menu.tsx';
import { useMode, useView } from '../../hooks/panel-context.tsx';
import { useIsFirstScreen } from '../../hooks/use-first-screen.ts';
import { type ActionEntry, HEAL_ALL } from '../../model/actions/action.ts';
import { partitionActions } from '../../model/actions/cluster-actions.ts';
import { diskActions } from '../../model/actions/disk-actions.ts';
import { nodeName } from '../../model/text/appearance.ts';

export function FaultControls() {
  const mode = useMode();
  const { cluster } = mode;
  const profile = profileOfMode(mode);
  const needsHealing = useView(
    (view) => cluster === 'own' && view.lesson?.ended !== null && wayOutOf(view)[0]?.command.type === 'heal',
  );
  // The introduction has the primary button of the first screen.
  const isFirstScreen = useIsFirstScreen();
  const partitions = useActionMenu(partitionActions);
  const disks = useActionMenu(diskMenu);
  const label = useView((view) => {
    const node = diskTarget(view);
    return node
      ? `Target: ${nodeName(node.process.nodeId)}${node === leaderOf(view) ? ' (leader)' : ''}`
      : '';
  });
  return (
    <div className="fault-controls flex items-center gap-1.5 empty:hidden" data-region="faults">
      <ActionButton
        kind={needsHealing || isFirstScreen ? 'plain' : 'primary'}
        command={{ type: 'killLeader' }}
        title={`Kill the leader${supports(profile, 'failoverTest') ? ' during writes, then check that the log keeps the acknowledged writes' : "'s process"}`}
        onClickCapture={dropSecondClick}
      >
        Kill leader
      </ActionButton>
      {partitions.length === 0 ? null : <Dropdown label="Partition" entries={partitions} />}
      {disks.length === 0 ? null : (
        <Dropdown label="Disk fault" entries={[{ kind: 'label', label }, ...disks]} />
      )}
      <ActionButton
        kind={needsHealing ? 'primary' : 'plain'}
        command={HEAL_ALL}
        title={`Remove all faults, resume paused nodes and ${profile.relaysMessages ? 'release held messages' : 'restart nodes that are down or damaged'}`}
      >
        Heal all
      </ActionButton>
    </div>
  );
}

function Dropdown({ label, entries }: { label: string; entries: readonly MenuEntry[] }) {
  return (
    <MenuButton label={label} entries={entries}>
      <Button>
        {label} <ChevronDown size={12} className="-mx-0.5" />
      </Button>
    </MenuButton>
  );
}

function diskTarget(view: ClusterView): NodeView | undefined {
  const nodes = view.nodes.filter(({ process }) => !process.isElsewhere);
  const leader = leaderOf(view);
  return nodes.find((node) => node === leader) ?? nodes.find(isResponsive) ?? nodes[0];
}

/** A sandbox has its disk faults only in the menus of the nodes. */
function diskMenu(mode: Mode, view: ClusterView): ActionEntry[] {
  const target = diskTarget(view);
  if (target === undefined || mode.cluster === 'sandbox') return [];
  const others = view.nodes
    .filter((node) => node !== target)
    .map((node) => ({
      label: nodeName(node.process.nodeId),
      entries: diskActions(mode, view, node).filter((entry) => !('note' in entry)),
    }));
  // Lag is measured against the leader, so only a slow follower shows any.
  const follower = view.nodes.find(
    ({ process, status }) =>
      isResponsive({ process }) && !process.isElsewhere && status?.raft.role === 'follower',
  );
  return [...diskActions(mode, view, target, follower), { label: 'Another node', entries: others }];
}
