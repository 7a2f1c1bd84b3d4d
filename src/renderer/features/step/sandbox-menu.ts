// The menu entries that open a sandbox.
import type { MenuEntry } from '../../components/menu.tsx';
import { SANDBOX_SIZES } from '../../model/text/sandbox-rules.ts';
import type { Actions } from '../../store/actions.ts';

export function sandboxEntries(actions: Actions): MenuEntry[] {
  return SANDBOX_SIZES.map((nodes) => ({
    kind: 'item',
    label: `${nodes} nodes`,
    onSelect: () => void actions.perform({ type: 'sandboxOpen', nodes }),
  }));
}
