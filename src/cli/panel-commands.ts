// The commands that need the panel, which `createProgram` does not include by itself.
import { addLab } from './lab/lab-command.ts';
import { addAttach } from './panel/attach-command.ts';
import { addPanel } from './panel/panel-command.ts';
import { addPlayground } from './panel/playground-command.ts';
import { addRehearse } from './panel/rehearse-command.ts';
import { addWhatIf } from './panel/what-if-command.ts';
import { addTapePages } from './recordings/tape-page-command.ts';

export const PANEL_COMMANDS = [
  addPanel,
  addAttach,
  addRehearse,
  addWhatIf,
  addPlayground,
  addTapePages,
  addLab,
];
