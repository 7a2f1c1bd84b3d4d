// The questions that an action asks the user before it runs.
import type { Warning } from '../../shared/console/confirmation.ts';
import type { Action } from '../model/actions/action.ts';
import type { StateDefinition } from './stores.ts';

interface Permission {
  /** What would be carried out, as a person would type it. */
  command: string;
  answer: (isPermitted: boolean) => void;
}

interface DialogState {
  /** The action for which a dialog asks for input. */
  asked: Pick<Action, 'command' | 'input'> | null;
  /** The warning of a command that awaits confirmation. */
  warning: (Warning & { onConfirm: () => void }) | null;
  /** A change of an attached cluster that waits for a person's answer. */
  permission: Permission | null;
}

export const DIALOG_STATE: StateDefinition<DialogState> = {
  initial: { asked: null, warning: null, permission: null },
};
