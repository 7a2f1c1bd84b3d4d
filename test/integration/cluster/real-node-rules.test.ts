// A node that runs as a process cannot be given a weakened rule.
import { fork, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ExitCode, type NodeMessage } from '../../../engine/protocol/control/control.ts';
import { parseNodeConfig } from '../../../engine/protocol/control/node-config.ts';
import { SAFETY_RULES } from '../../../engine/protocol/control/stepping.ts';
import { encodeMessage } from '../../../engine/protocol/peer/frames.ts';
import { JsonClient } from '../../engine/node/json-client.ts';
import { eventually, program } from './harness.ts';
import { runHere } from './run-here.ts';

const OFF = Object.fromEntries(SAFETY_RULES.map((rule) => [rule, false]));
/** The names under which a sandbox or the core receives its rules. */
const WEAKENING = { ...OFF, rules: OFF, sandbox: true, safetyRules: {}, extensions: {}, variant: {} };

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'quorumlab-real-rules-'));
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

function settings() {
  const peers = [1, 2, 3].map((id) => ({ id, peer: '127.0.0.1:0', client: '127.0.0.1:0' }));
  const dataDir = join(directory, 'n1');
  return { clusterId: 'test', nodeId: 1, dataDir, client: { port: 0 }, peer: { port: 0 }, peers };
}

/** Returns the text of an executable and of all chunks that it imports. */
function codeOf(entry: string) {
  const files = new Set([entry, entry.replace(/\.js$/, '.cjs')].filter(existsSync));
  const texts: string[] = [];
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    texts.push(text);
    for (const [, path = ''] of text.matchAll(/(?:from |import[ (])"(\.[^"]+\.js)"/g)) {
      const imported = resolve(dirname(file), path);
      // The doc comments of bundled libraries also contain imports.
      if (existsSync(imported)) files.add(imported);
    }
  }
  return texts.join('\n');
}

it('builds the weakened rules into the backend, and not into a node', async () => {
  // The code that explains a step names the other rules.
  const switches = ['"fsync-before-reply"', '"read-confirmation"', '"persistence"'];
  const signs = ['function switchedSafetyRules', 'function sandboxDisk', 'function compileRule', ...switches];
  const backend = codeOf(await program('cli.js'));
  expect(signs.filter((sign) => !backend.includes(sign))).toEqual([]);
  const node = codeOf(await program('engine-node.js'));
  expect(node).toContain('function advanceCommit');
  expect(signs.filter((sign) => node.includes(sign))).toEqual([]);
});

it('rejects rules in its settings, from a flag or from the environment', async () => {
  const text = JSON.stringify({ ...settings(), ...WEAKENING });
  const entry = await program('engine-node.js');
  const runs = [
    spawnSync(process.execPath, [entry, '--config', text], { timeout: 60_000 }),
    spawnSync(process.execPath, [entry], { timeout: 60_000, env: { QUORUMLAB_NODE_CONFIG: text } }),
  ];
  for (const { status, stderr } of runs) {
    for (const name of Object.keys(WEAKENING)) expect(String(stderr)).toContain(name);
    expect(status).toBe(ExitCode.badConfiguration);
  }
  const { code, stderr } = await runHere(['serve', '--data-dir', directory, '--sandbox']);
  expect([code, stderr]).toEqual([2, expect.stringContaining("unknown option '--sandbox'")]);
  expect(readdirSync(directory)).toEqual([]);
});

it('votes once per term despite unvalidated settings, flags, variables and requests', async () => {
  const child = fork(
    await program('engine-node.js'),
    [
      ...['--config', JSON.stringify({ ...settings(), stepping: true })],
      ...['--validated-config', JSON.stringify({ ...parseNodeConfig(settings()), ...WEAKENING })],
      ...['--sandbox', '--rule', 'one-vote=off'],
    ],
    {
      execArgv: [],
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      env: {
        ...process.env,
        QUORUMLAB_DEBUG: '1',
        QUORUMLAB_SANDBOX: '1',
        QUORUMLAB_RULES: JSON.stringify(OFF),
      },
    },
  );
  const exited = once(child, 'exit');
  const messages: NodeMessage[] = [];
  child.on('message', (message: NodeMessage) => messages.push(message));
  try {
    const ready = await eventually('the node is ready', () => messages.find((each) => each.type === 'ready'));
    const client = new JsonClient(ready.clientAddress);
    expect(await client.ask({ command: 'rule', rule: 'one-vote', isOn: false })).toMatchObject({
      status: 'error',
    });
    client.close();
    child.send({
      type: 'setFaults',
      requestId: 10,
      faults: { disk: [], links: [], ...WEAKENING },
      ...WEAKENING,
    });
    for (const from of [2, 3]) {
      const chunks: Uint8Array[] = [];
      const log = { lastLogIndex: 0, lastLogTerm: 0 };
      encodeMessage({ type: 'RequestVote', from, to: 1, term: 1, ...log, leadershipTransfer: true }, chunks);
      const request = { kind: 'deliver', frame: Buffer.concat(chunks).toString('base64'), ...WEAKENING };
      child.send({ type: 'step', requestId: from, request, ...WEAKENING });
      await eventually('the node replies', () =>
        messages.find((each) => each.type === 'stepped' && each.requestId === from),
      );
    }
    const held = messages.flatMap((each) => (each.type === 'held' ? each.messages : []));
    expect(held.map(({ to, fields }) => [to, fields.voteGranted])).toEqual([
      [2, true],
      [3, false],
    ]);
  } finally {
    child.kill('SIGKILL');
    await exited;
  }
});

it('rejects a data directory that the sandbox of an earlier release left behind', async () => {
  writeFileSync(join(directory, 'quorumlab-sandbox.json'), JSON.stringify(OFF));
  const args = [await program('engine-node.js'), '--config', JSON.stringify(settings())];
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 });
  expect([status, stderr]).toEqual([
    ExitCode.badConfiguration,
    expect.stringContaining('belongs to a sandbox'),
  ]);
});
