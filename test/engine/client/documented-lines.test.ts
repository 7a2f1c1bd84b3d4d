// The dialogues of docs/reference/json-protocol.md, word for word, with a real node; `…` stands for a number, and the session of the
// page for the one that the node opens.

import { execFile, spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { parseRequest } from '../../../engine/protocol/json-lines/request.ts';
import { COMMANDS } from '../../../engine/protocol/json-lines/unknown-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { type InProcessCluster, startCluster } from '../node/in-process-cluster.ts';

const page = await readFile(new URL('../../../docs/reference/json-protocol.md', import.meta.url), 'utf8');
const dialogues = [...page.matchAll(/^```text\n([\s\S]*?)^```$/gm)].map(([, text = '']) =>
  text.trim().split('\n'),
);

let cluster: InProcessCluster;
let socket: Socket;
let heard = '';

beforeAll(async () => {
  cluster = await startCluster(1);
  const { node } = await cluster.elected();
  socket = connect({ host: '127.0.0.1', port: Number(node.clientAddress.split(':')[1]) });
  socket.setEncoding('utf8').on('data', (text: string) => {
    heard += text;
  });
});

afterAll(async () => {
  socket.destroy();
  await cluster.close();
});

const SESSION_OF_PAGE = /"session":"\d+-\d{13}"/;
/** As the node calls it. */
let session = '';

function pattern(line: string): RegExp {
  const literal = line.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
  const name = literal.replace(SESSION_OF_PAGE, '"session":"\\d+-\\d+"');
  return new RegExp(`^${name.replaceAll('…', '\\d+')}$`);
}

test.each(dialogues.map((lines) => [lines[0], lines] as const))('%s', async (_first, lines) => {
  const progress = /^\{[^\n]*"event":"progress"[^\n]*\}\n/gm;
  for (let at = 0; at < lines.length; ) {
    heard = '';
    socket.write(`${lines[at]?.slice(2).replace(SESSION_OF_PAGE, () => session)}\n`);
    const answers: string[] = [];
    for (at++; lines[at]?.startsWith('< ') === true; at++) answers.push(lines[at]?.slice(2) ?? '');
    const said = () => heard.replace(progress, '').split('\n').slice(0, -1);
    await waitUntil('so many lines', () => said().length >= answers.length);
    // An event may stand before or behind the reply to the write that it tells of.
    expect(said().toSorted()).toEqual(
      answers.toSorted().map((answer) => expect.stringMatching(pattern(answer))),
    );
    session = SESSION_OF_PAGE.exec(said()[0] ?? '')?.[0] ?? session;
  }
});

test.skipIf(spawnSync('python3', ['--version']).status !== 0)(
  'the Python client works on every node (needs python3)',
  async () => {
    const three = await startCluster(3);
    onTestFinished(() => three.close());
    await three.elected();
    const [, program] = /^```python\n([\s\S]*?)^```$/m.exec(page);
    for (const { node } of three.nodes) {
      const port = node.clientAddress.split(':')[1];
      const { stdout } = await promisify(execFile)('python3', ['-c', program.replace('7001', port)]);
      expect(stdout).toBe('blue\n');
    }
  },
);

test('every suggested command exists', () => {
  const replyTo = (command) => parseRequest(JSON.stringify({ command }));
  expect(COMMANDS.filter((command) => replyTo(command).code === 'UNKNOWN_COMMAND')).toEqual([]);
  const suggested = (command) => /did you mean \\"(\w+)/.exec(replyTo(command).reply)?.[1];
  expect(['SET', 'put', 'bulkSet', 'delte', 'frobnicate'].map(suggested)).toEqual([
    'set',
    'set',
    'bulk_set',
    'delete',
    undefined,
  ]);
});
