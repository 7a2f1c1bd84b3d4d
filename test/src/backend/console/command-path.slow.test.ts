// Controls, console lines and lessons share one command path.
import { expect, test, vi } from 'vitest';
import { createInterceptor } from '../../../../src/backend/console/intercept-command.ts';
import type { ConsoleCommand } from '../../../../src/shared/console/command.ts';
import { commandSchema } from '../../../../src/shared/console/command-schema.ts';
import { COMMAND_TABLE, readsOnly } from '../../../../src/shared/console/command-table.ts';
import { COMMAND_HELP } from '../../../../src/shared/console/commands.ts';
import { confirmationOf } from '../../../../src/shared/console/confirmation.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { modeRefusalOf, refusalOf } from '../../../../src/shared/console/refusal.ts';
import { upgradeLine } from '../../../../src/shared/legacy/console-v1.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { encodeSandbox } from '../../../../src/shared/link-format.ts';
import { type Mode, modeOf } from '../../../../src/shared/mode.ts';
import { openSandbox } from '../steps/sandbox.ts';

function commandOf(line: string): ConsoleCommand {
  const parsed = parseConsoleLine(line);
  if (!parsed.ok || parsed.command === null) throw new Error(`Invalid line: ${line}`);
  return parsed.command;
}

test('the command channel accepts every documented change to a cluster', () => {
  for (const command of COMMAND_HELP.flatMap(({ examples }) => examples.map(commandOf)))
    if (!COMMAND_TABLE[command.type].isClient && !readsOnly(command))
      expect(commandSchema.parse(JSON.parse(JSON.stringify(command)))).toEqual(command);
});

test.each<[string, Partial<Mode>, string | undefined]>([
  ['load demo', { time: 'stepping' }, 'STEP_MODE'],
  ['load demo', { cluster: 'sandbox', time: 'stepping' }, 'UNSUPPORTED'],
  ['member add', { cluster: 'sandbox', time: 'stepping' }, undefined],
  ['at n1 rename a b', { cluster: 'sandbox', time: 'stepping' }, 'STEP_MODE'],
  ['rename a b', { cluster: 'attached', engine: 'etcd' }, 'UNSUPPORTED'],
  ['kill n1', { time: 'past' }, 'REPLAY'],
  ['lose n1 n2 5', { engine: 'etcd' }, 'UNSUPPORTED'],
  ['sandbox', { cluster: 'attached', engine: 'etcd' }, undefined],
])('"%s" in %o has the refusal code %s', (line, mode, code) => {
  expect(modeRefusalOf(commandOf(line), { ...modeOf(null, null), ...mode })?.code).toBe(code);
});

test.each(['status', 'kill n1', 'pause n1', 'kill n1, kill n2', 'partition n1, pause n1', 'wipe n2'])(
  'refusalOf predicts the reply of a sandbox after "%s"',
  async (setup) => {
    const { host, run, view } = await openSandbox();
    await run(`timeout n1, settle, set x 1, settle, ${setup}`);
    const verbs = 'kill pause resume restart stop timeout campaign step-down snapshot power-cut fill wipe';
    const lines = [...verbs.split(' ').map((verb) => `${verb} n1`), 'cut n1 n2', 'partition n2 --replace'];
    for (const line of lines) {
      const [command, before] = [commandOf(line), await view()];
      const { ok } = await host.call('command', { command, confirmed: true });
      expect(ok, line).toBe(refusalOf(command, modeOf(host.info, before), before) === null);
      if (ok) await run('undo');
    }
  },
);

test('a damaged majority is not restarted unasked, except by a link', async () => {
  const { host, run, view } = await openSandbox();
  const lines = ['timeout n1', 'settle', 'set x 1', 'settle', 'corrupt n2', 'corrupt n3'];
  await host.call('sandbox:load', {
    link: encodeSandbox({ kind: 'paper', nodes: 3, moves: lines.map((line) => ({ line, ok: true })) }),
  });
  for (const line of ['restart n2', 'kill n3', 'stop n1', 'power-cut all', 'reset'])
    expect(await host.call('console:execute', { line }), line).toMatchObject({ code: 'UNCONFIRMED' });
  const damaged = await view();
  expect(damaged.step?.moves?.count).toBe(lines.length);
  for (const line of ['timing etcd', 'pace 10'])
    expect(refusalOf(commandOf(line), modeOf(null, null), damaged)?.reason).toContain('heal --repair');
  await expect(run('corrupt n2')).rejects.toThrow('already damaged');
  expect(await run('restart n2')).toContain('n2 is up');
});

test('link faults are replaced and removed in single moves', async () => {
  const { run, view } = await openSandbox();
  const after = async (lines: string): Promise<string> => {
    await run(lines);
    return (await view()).nodes
      .flatMap(({ process, links }) => links.map(({ id }) => `${process.nodeId}:${id}`))
      .join(' ');
  };
  expect(await after('slow n1 n2 200, slow n1 n2 10, partition n1')).toBe('1:delay-n2 1:cut-n2 1:cut-n3');
  expect(await after('partition n3 --replace')).toBe('1:delay-n2 1:cut-n3 3:cut-n1 3:cut-n2');
  expect(await after('heal n3 n1')).toBe('1:delay-n2 3:cut-n2');
  expect(await after('undo, heal cuts, fill n1, fault n1 clear --disk')).toBe('1:delay-n2');
  expect((await view()).nodes[0].disk).toEqual([]);
  expect(await after('heal links, kill n1, cut n1 n2 --one-way')).toBe('2:cut-from-n1');
});

test('a typed cas or condition matches text and JSON, but a line of an old lesson matches only text', async () => {
  const { run, view } = await openSandbox();
  const result = async (line: string) => {
    await run(`${line}, settle`);
    return (await view()).step?.requests.at(-1)?.result?.text;
  };
  await run('timeout n1, settle, incr visits, settle, bulk-set {"open":true}, settle');
  await run(`${upgradeLine('cas visits 1 9')}, settle, cas visits 1 2, settle`);
  expect(await result('get visits')).toBe('2');
  const txn = 'txn if open = true then set branch then else set branch other';
  await result(upgradeLine(txn));
  expect(await result('get branch')).toBe('"other"');
  await result(txn);
  expect(await result('get branch')).toBe('"then"');
});

test('start leaves a running node alone, but restarts it in a lesson of format 1 with a warning', async () => {
  const { host, run, view } = await openSandbox();
  expect(await run('start n1')).toContain('already running');
  const warnings: string[] = [];
  const lesson = parseLesson('title: x\nsandbox: paper\nsteps:\n  - do: start n1', (text) =>
    warnings.push(text),
  );
  await host.rehearse(parseLesson('title: x\nformat: 2\nsandbox: paper\nsteps:\n  - do: start n1'), () => {});
  await host.rehearse(lesson, () => {});
  expect(warnings).toEqual([expect.stringMatching(/^line 4: .*restarts a running node/)]);
  expect((await view()).nodes[0].process.restarts).toBe(1);
});

test('a lesson reports the cause of a rejection and of a mismatch', async () => {
  const { host, view } = await openSandbox();
  const steps = [
    { do: 'at n1 set x 1', expect: 'refused' },
    { do: ['timeout n1', 'settle', 'set job "timed out"', 'settle'], expect: 'n1 stores job = done' },
  ];
  await host.call('lesson:start', {
    text: JSON.stringify({ title: 'x', format: 2, sandbox: 'paper', steps }),
  });
  await host.call('lesson:next', {});
  const { lesson } = await view();
  expect(lesson?.lines).toContainEqual(
    expect.objectContaining({ ok: false, reply: expect.stringContaining('leader') }),
  );
  expect(lesson?.stall).toMatchObject({ unmet: [{ instead: 'n1 stores job = timed out' }] });
});

test.each([
  { line: 'wipe leader', setup: [], change: 'timeout n2, settle', why: 'has another target' },
  { line: 'wipe n1', setup: [], change: 'kill n1', why: 'has another warning' },
  {
    line: 'power-cut leader',
    setup: ['fault n1 sync-lies'],
    change: 'timeout n2, settle',
    why: 'has a target that needs no warning',
  },
])('a confirmed "$line" is rejected if it $why', async ({ line, setup, change }) => {
  const { host, run, view } = await openSandbox();
  await run(['timeout n1', 'settle', ...setup].join(', '));
  const { warning: shownWarning } = await host.call('console:execute', { line });
  expect(JSON.stringify(shownWarning)).toContain('n1');
  await run(change);
  const processes = async () => (await view()).nodes.map(({ process }) => process);
  const before = await processes();
  const answer = { confirmed: true, shownWarning };
  const rejection = { ok: false, code: 'UNCONFIRMED' };
  expect(await host.call('console:execute', { line, ...answer })).toMatchObject(rejection);
  expect(await host.call('command', { command: commandOf(line), ...answer })).toMatchObject(rejection);
  expect(await processes()).toEqual(before);
  expect(await host.call('console:execute', { line, confirmed: true })).toMatchObject({ ok: true });
});

test('a command runs on the node that the guard has checked', async () => {
  const { host, run, view } = await openSandbox();
  await run('timeout n2, settle');
  const checked = await view();
  const command = commandOf('wipe leader');
  const answer = { confirmed: true, shownWarning: confirmationOf(command, checked) };
  const perform = vi.fn(async () => ({ ok: true }));
  await createInterceptor(host.info, () => checked)(command, answer, perform);
  expect(perform.mock.calls).toEqual([[commandOf('wipe n2')]]);
});
