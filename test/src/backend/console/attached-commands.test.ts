// Runs every command that modes.md lists for attached clusters, against three nodes in this process.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createAttachedHost } from '../../../../src/backend/attached-backend.ts';
import type { WindowHost } from '../../../../src/backend/backend.ts';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import type { ConsoleCommand } from '../../../../src/shared/console/command.ts';
import { COMMAND_TABLE } from '../../../../src/shared/console/command-table.ts';
import { COMMAND_HELP } from '../../../../src/shared/console/commands.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { modeRefusalOf } from '../../../../src/shared/console/refusal.ts';
import { type Mode, modeOf } from '../../../../src/shared/mode.ts';
import { type InProcessCluster, startCluster } from '../../../engine/node/in-process-cluster.ts';
import { openMemoryBackend } from '../memory-launches.ts';

const ATTACHED: Mode = { ...modeOf(null, null), cluster: 'attached' };
/** The commands of the Redis API are not in `COMMAND_HELP`. */
const REDIS_EXAMPLE = 'randomkey';
const LINES: string[] = [...COMMAND_HELP.flatMap(({ examples }) => examples), REDIS_EXAMPLE].filter(
  (line) => modeRefusalOf(commandOf(line), ATTACHED) === null,
);

let cluster: InProcessCluster;
let host: WindowHost;

function commandOf(line: string): ConsoleCommand {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok || parsed.command === null) throw new Error(`Invalid example: ${line}`);
  return parsed.command;
}

beforeAll(async () => {
  cluster = await startCluster();
  await cluster.elected();
  const program = { host: 'browser', version: '0.0.0', runtime: 'test' } as const;
  host = createSwitchableHost({
    own: await openMemoryBackend(),
    attach: (request) => createAttachedHost({ request, program, canDetach: true }),
  });
});

afterAll(async () => {
  await host.close();
  await cluster.close();
});

test('every client command of the command table has an example', () => {
  const covered = LINES.map((line) => commandOf(line).type);
  for (const [type, { isClient }] of Object.entries(COMMAND_TABLE))
    if (isClient) expect(covered).toContain(type);
});

test.each(LINES)('an attached cluster accepts: %s', async (line) => {
  // Opening a sandbox detaches the window.
  if (host.info.attached === null)
    await host.call('cluster:attach', { target: cluster.nodes[0].node.clientAddress });
  const { ok, lines } = await host.call('console:execute', { line, permitted: host.info.attached?.id });
  // An accepted example can still fail for another reason, such as a missing key.
  const failure = ok ? '' : lines.map(({ text }) => text).join('\n');
  expect(failure, 'implement a query in console.ts, not cluster-commands.ts').not.toMatch(/not available/);
});
