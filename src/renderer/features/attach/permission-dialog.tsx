// Before something changes a cluster that somebody else has started: what will be carried out, and where.
import { CommandLine } from '../../components/command-line.tsx';
import { Confirm } from '../../components/confirm.tsx';
import { useAttached, useStateOf, useStoreOf } from '../../hooks/panel-context.tsx';
import { DIALOG_STATE } from '../../store/dialog-state.ts';

export function PermissionDialog() {
  const store = useStoreOf(DIALOG_STATE);
  const attached = useAttached();
  const permission = useStateOf(DIALOG_STATE, (state) => state.permission);
  if (permission === null) return null;
  const { command, answer } = permission;
  return (
    <Confirm
      confirmation={{
        title: 'Change this cluster?',
        description: `You are attached to ${attached?.target}. Other clients may depend on this cluster.`,
        confirm: 'Apply the change',
        onConfirm: () => answer(true),
      }}
      onClose={() => {
        store.setState({ permission: null });
        // Without effect after a yes.
        answer(false);
      }}
    >
      <CommandLine text={command} />
    </Confirm>
  );
}
