// Generates docs/reference/modes.md from the command table, and fails if it is stale. `npm run docs:cli` updates it.
import { expect, test } from 'vitest';
import type { CommandHelp } from '../../../../src/shared/console/command.ts';
import { COMMAND_HELP } from '../../../../src/shared/console/commands.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { modeRefusalOf } from '../../../../src/shared/console/refusal.ts';
import { hasDiskFiles, type Mode, modeOf } from '../../../../src/shared/mode.ts';

const LIVE = modeOf(null, null);
const MODES: Record<string, Mode> = {
  '[Live](../guides/window.md)': LIVE,
  '[Step mode](../guides/step-mode.md)': { ...LIVE, time: 'stepping' },
  '[Sandbox](../guides/step-mode.md#the-sandbox)': { ...LIVE, cluster: 'sandbox', time: 'stepping' },
  '[Local etcd](../guides/etcd.md)': { ...LIVE, engine: 'etcd' },
  '[Attached](../guides/attach.md)': { ...LIVE, cluster: 'attached' },
  '[Lab](../guides/lab.md)': { ...LIVE, cluster: 'lab' },
};

function cellsWhere(works: (mode: Mode) => boolean): string {
  return Object.values(MODES)
    .map((mode) => (works(mode) ? 'yes' : 'no'))
    .join(' | ');
}

function cellsOf(line: string): string {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok || parsed.command === null) throw new Error(`Invalid example: ${line}`);
  const { command } = parsed;
  return cellsWhere((mode) => modeRefusalOf(command, mode) === null);
}

/** Returns the command, and each example that works in other modes than the first. */
function formsOf({ name, examples }: CommandHelp): { label: string; cells: string }[] {
  const usual = cellsOf(examples[0] ?? name);
  return examples.map((line) => {
    const cells = cellsOf(line);
    const form = line === name ? `\`${name}\` without arguments` : `\`${line}\``;
    return { label: cells === usual ? `\`${name}\`` : form, cells };
  });
}

function modeReference(): string {
  const forms = COMMAND_HELP.flatMap(formsOf);
  const rows = [...new Set(forms.map(({ cells }) => cells))].map((cells) => {
    const labels = new Set(forms.filter((form) => form.cells === cells).map(({ label }) => label));
    return `| ${[...labels].join(', ')} | ${cells} |`;
  });
  return `# Modes

<!-- Generated from the command table by "npm run docs:cli". Do not edit. -->

The table shows which modes accept each [console](console.md) command and its controls. Forms that differ from their command are listed separately. A recording accepts no commands. During a replay, only typed reads and writes run, on the live cluster. etcd and lab programs support only some key operations; see their guides.

| Commands | ${Object.keys(MODES).join(' | ')} |
|---|${'---|'.repeat(Object.keys(MODES).length)}
${rows.join('\n')}
| Files in the Disk tab | ${cellsWhere(hasDiskFiles)} |
`;
}

test('the table of modes is up to date (npm run docs:cli)', async () => {
  await expect(modeReference()).toMatchFileSnapshot('../../../../docs/reference/modes.md');
});
