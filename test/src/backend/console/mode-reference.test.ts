// Generates modes.md and the commands of console.md from the command table, and fails if they are stale.
// `npm run docs:cli` updates them.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { NAMED_DISK_FAULTS } from '../../../../engine/protocol/control/faults.ts';
import { describeLab } from '../../../../src/addons/lab/backend/lab-profile.ts';
import type { CommandHelp } from '../../../../src/shared/console/command-help.ts';
import { signatureOf } from '../../../../src/shared/console/command-help.ts';
import { COMMAND_HELP } from '../../../../src/shared/console/commands.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { GROUPS } from '../../../../src/shared/console/help.ts';
import { modeRefusalOf } from '../../../../src/shared/console/refusal.ts';
import { hasDiskFiles, type Mode, modeOf } from '../../../../src/shared/mode.ts';

const LIVE = modeOf(null, null);
const MODES: Record<string, Mode> = {
  '[Live](../guides/window.md)': LIVE,
  '[Step mode](../guides/step-mode.md)': { ...LIVE, time: 'stepping' },
  '[Sandbox](../guides/step-mode.md#the-sandbox)': { ...LIVE, cluster: 'sandbox', time: 'stepping' },
  '[Local etcd](../guides/etcd.md)': { ...LIVE, engine: 'etcd' },
  '[Attached](../guides/attach.md)': { ...LIVE, cluster: 'attached' },
  '[Lab](../guides/lab.md)': {
    ...LIVE,
    cluster: 'addon',
    addon: describeLab({ command: '', ratePerSecond: 1 }),
  },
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

The table shows which modes accept each [console](console.md) command and its controls. Forms that differ from their command are listed separately. etcd and lab programs support only some key operations, and a lab changes some commands; see their guides. \`sandbox\` is unavailable in a panel that \`quorumlab attach\` started.

During a replay of the live cluster, typed reads, writes and queries run on that cluster, and other commands are rejected. While a recording file is open, only reads and queries run. A window without a cluster accepts no commands.

| Commands | ${Object.keys(MODES).join(' | ')} |
|---|${'---|'.repeat(Object.keys(MODES).length)}
${rows.join('\n')}
| Files in the Disk tab | ${cellsWhere(hasDiskFiles)} |
`;
}

/** A shorter example adds little to the syntax, so only `help` shows it. */
const EXAMPLE_WORDS_MIN = 5;
const GENERATED_PART = /(?<=<!-- Generated .*-->\n)[\s\S]*(?=<!-- End -->)/;

function codeList(texts: readonly string[]): string {
  return texts.map((text) => `\`${text}\``).join(', ');
}

function commandItem(help: CommandHelp): string {
  const aliases = help.aliases.length > 0 ? ` (also ${codeList(help.aliases)})` : '';
  const example = help.examples.find((line) => line.split(' ').length >= EXAMPLE_WORDS_MIN);
  const exampleLine = example === undefined ? '' : `\n  <br>\`${example}\``;
  return `- \`${signatureOf(help)}\`${aliases}: ${help.summary}${exampleLine}`;
}

function commandReference(): string {
  const groups = Object.entries(GROUPS).map(([group, title]) => {
    const items = COMMAND_HELP.filter((help) => help.group === group).map(commandItem);
    return `### ${title}\n\n${items.join('\n')}`;
  });
  const faults = Object.entries(NAMED_DISK_FAULTS).map(
    ([name, { label, hint }]) => `- \`${name}\`: ${label} (${hint})`,
  );
  return `
${groups.join('\n\n')}

### Disk faults

\`fault\` accepts these names:

${faults.join('\n')}

`;
}

test('the list of console commands is up to date (npm run docs:cli)', async () => {
  const path = '../../../../docs/reference/console.md';
  const page = readFileSync(new URL(path, import.meta.url), 'utf8');
  expect(page).toMatch(GENERATED_PART);
  await expect(page.replace(GENERATED_PART, commandReference)).toMatchFileSnapshot(path);
});

test('the table of modes is up to date (npm run docs:cli)', async () => {
  await expect(modeReference()).toMatchFileSnapshot('../../../../docs/reference/modes.md');
});
