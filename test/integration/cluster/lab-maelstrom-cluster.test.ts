// The router, the faults and the limits of a cluster of Maelstrom nodes.
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { describeMaelstromReport } from '../../../src/addons/lab/cli/maelstrom-report.ts';
import { injectFaults } from '../../../src/addons/lab/maelstrom/nemesis.ts';
import { runTimed } from '../../../src/addons/lab/maelstrom/timed-run.ts';
import type { ClusterOptions, Notice } from '../../../src/addons/lab/maelstrom/types.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { NO_TIMEOUT_MS, raftNode, shellNode, TestLab } from './lab-maelstrom.ts';

const IDLE = 'exec cat >/dev/null';
const echo = (message: object) => `echo '${JSON.stringify(message)}'`;

function startRun(lab: TestLab) {
  const { signal } = new AbortController();
  return runTimed(lab.cluster, { rate: 200, durationMs: NO_TIMEOUT_MS, kinds: [], seed: 1, signal });
}

async function noticeOf(lab: TestLab, kind: Notice['kind']) {
  const find = () => lab.cluster.notices.find((notice) => notice.kind === kind);
  await waitUntil(`a notice of kind ${kind}`, () => find() !== undefined);
  return find()?.message;
}

async function startShell(script: string, options: Partial<ClusterOptions> = {}) {
  const lab = new TestLab(shellNode(script), { nodes: 1, ...options });
  await lab.cluster.start();
  return lab;
}

test('message controls, a pause and a restart cause no finding in a correct node', async () => {
  const lab = new TestLab(raftNode());
  const { cluster } = lab;
  await cluster.start();
  cluster.holdAll(true);
  await lab.trigger(1, 'campaign');
  expect(cluster.held).toMatchObject([2, 3].map((to) => ({ from: 1, to, type: 'RequestVote', term: 1 })));
  expect(cluster.duplicate({ id: 1 })[1]).toMatchObject({ id: 3, to: 2 });
  cluster.drop({ id: 2 });
  cluster.deliver('all');
  await lab.settle();
  const vote = { from: 2, to: 1, type: 'RequestVoteResponse', fields: { voteGranted: true } };
  expect(cluster.held).toMatchObject([vote, vote]);
  expect(() => cluster.drop({ id: 2 })).toThrow('No message with ID 2 is held');
  // Dropping the original of a duplicated reply must not hide the vote that its copy delivers.
  cluster.duplicate({ id: 4 });
  cluster.drop({ id: 4 });
  cluster.drop({ id: 5 });
  cluster.holdAll(false);
  cluster.deliver('all');
  await lab.settle();
  expect(cluster.leader).toBe(1);

  cluster.pause(2);
  cluster.holdNext(1, 3, 'AppendEntries');
  const write = lab.call(1, { f: 'write', key: 1, value: 'a' });
  await lab.settle();
  expect(cluster.held).toMatchObject([{ to: 3, fields: { entries: '[1@1]' } }]);
  expect(cluster.counts.writes).toBe(0);
  cluster.resume(2);
  expect(await write).toEqual({ type: 'ok', value: null });
  cluster.setLinks([{ from: 2, to: 1, delayMs: 5 }]);
  expect(await lab.call(2, { f: 'cas', key: 1, from: 'b', to: 'c' })).toMatchObject({
    type: 'fail',
    code: 22,
  });
  expect(await lab.call(2, { f: 'read', key: 2 })).toEqual({ type: 'ok', value: null });
  cluster.heal();

  cluster.kill(3);
  expect(await lab.call(3, { f: 'read', key: 1 })).toMatchObject({ type: 'fail' });
  await cluster.restart(3);
  cluster.deliver('all');
  await lab.trigger(1, 'campaign');
  expect(await lab.call(3, { f: 'read', key: 1 })).toEqual({ type: 'ok', value: 'a' });
  const lives = lab.lines.flatMap(({ n, life }) => (n === 'n3' && life !== undefined ? life : []));
  expect(lives).toEqual(['up', 'dead', 'wiped', 'up']);
  expect(await lab.report()).toMatchObject({ verdict: 'ok', findings: [], notices: [] });
});

test('each injected fault ends, except a kill, which spares a majority', async () => {
  const lab = new TestLab(shellNode(IDLE));
  const stop = new AbortController();
  const actions = () => lab.lines.map(({ action }) => action).join();
  await lab.cluster.start();
  // A short run may end before a fault fits into it.
  for (const [kind, action] of [
    ['partition', /partition n\d \| n\d, n\d,.*heal/],
    ['hold', /hold the next AppendEntries/],
    ['pause', /pause n\d/],
    ['kill', /kill n\d/],
  ] as const)
    for (let durationMs = 30; !action.test(actions()); durationMs *= 2)
      await injectFaults(lab.cluster, { kinds: [kind], seed: 1, durationMs, signal: stop.signal });
  expect(lab.cluster.nodeIds.map((nodeId) => lab.cluster.stateOf(nodeId)).sort()).toEqual([
    'dead',
    'up',
    'up',
  ]);
  expect(lab.lines.findLast(({ cut }) => cut !== undefined)?.cut).toEqual([]);
  expect(lab.cluster.waitingHolds).toEqual([]);
});

describe('a node that does not start', () => {
  test.each([
    ['is missing', ['quorumlab-no-such-program'], /Cannot start "quorumlab-no-such-program".*not found/],
    ['is not executable', [import.meta.filename], /not executable/],
    ['exits', ['sh', '-c', 'printf "bad \\033[2J" >&2; exit 7'], /code 7 before.*\n.*\n {2}bad \\u001b\[2J/],
    [
      'rejects init',
      ['sh', '-c', `${echo({ src: 'n1', dest: 'c0', body: { type: 'ok' } })}; ${IDLE}`],
      /"init_ok"/,
    ],
    ['floods', ['yes'], /flooded standard output/],
    ['writes an endless line', ['cat', '/dev/zero'], /line of more than 8 MiB/],
  ])('because it %s is undecided', async (_, command, problem) => {
    const lab = new TestLab(command, { nodes: 1 });
    await expect(lab.cluster.start()).rejects.toThrow(problem);
    expect(await lab.report()).toMatchObject({
      verdict: 'undecided',
      problems: [expect.stringMatching(problem)],
    });
  });

  test('because it hangs is reported once for all nodes', async () => {
    const lab = new TestLab(['sleep', '600'], { limits: { initTimeoutMs: 10 } });
    await expect(lab.cluster.start()).rejects.toThrow(/did not reply to init.*\n.*flush standard output/);
    expect((await lab.report()).problems).toHaveLength(1);
  });
});

describe('a running node', () => {
  test.each([
    ['exits', 'read -r request; exit 0', /exited with code 0 during the run/],
    ['floods a client', `read -r request; yes '{"src":"n1","dest":"c9","body":{"type":"x"}}'`, /flooded/],
  ])('that %s fails the run, and the recording is kept', async (_, script, problem) => {
    const lab = new TestLab(shellNode(script), { nodes: 1 });
    await startRun(lab);
    const report = await lab.report();
    expect(report).toMatchObject({ verdict: 'failed', problems: [expect.stringMatching(problem)] });
    expect(readFileSync(report.recording, 'utf8')).toContain('"type":"invoke"');
  });

  test('that hangs is reported', async () => {
    const lab = await startShell('exec sleep 600', { limits: { silenceMs: 0 } });
    const request = { f: 'write', key: 1, value: 1 } as const;
    expect(await lab.cluster.call(request, { timeoutMs: 1 })).toMatchObject({ type: 'info' });
    expect(await noticeOf(lab, 'silent')).toContain('deadlocked');
    const { verdict, problems } = await lab.report();
    expect(verdict).toBe('undecided');
    expect(problems).toEqual([
      expect.stringContaining('n1 had stopped responding'),
      expect.stringContaining('No write succeeded in 1 client operation'),
    ]);
  });

  test('loses the messages beyond the limit while it is paused', async () => {
    const ping = JSON.stringify({ src: 'n1', dest: 'n2', body: { type: 'gossip' } });
    const lab = await startShell(`read -r request; yes '${ping}' | head -n 1005; ${IDLE}`, { nodes: 2 });
    lab.cluster.pause(2);
    void lab.call(1, { f: 'read', key: 1 });
    await waitUntil('all messages are routed', () => lab.lines.some(({ send }) => send === 1005));
    expect(lab.lines.filter(({ lost }) => lost !== undefined)).toHaveLength(5);
    const { verdict, notices, problems } = await lab.report();
    expect(verdict).toBe('undecided');
    expect(notices.join()).toMatch(/Too many messages are waiting for n2/);
    expect(problems.join()).toContain('No Raft message was recognized');
  });

  test('keeps running after invalid output, and gets errors from services and unknown nodes', async () => {
    const request = (dest: string) => echo({ src: 'n1', dest, body: { type: 'read', msg_id: 0 } });
    const script = `printf '\\033[31mhello\\n[]\\n'; ${request('lin-kv')}; ${request('n9')}; exec cat >&2`;
    const lab = await startShell(script);
    expect(await noticeOf(lab, 'invalidOutput')).toContain('is not JSON: \\u001b[31mhello');
    const log = () => readFileSync(join(lab.cluster.directory, 'n1.log'), 'utf8');
    await waitUntil('both errors arrive', () => /"in_reply_to":0,"code":10,.*\n.*"code":1,/.test(log()));
    expect(lab.cluster.notices.map(({ kind }) => kind)).toEqual([
      'invalidOutput',
      'service',
      'unknownDestination',
    ]);
  });

  test.each([
    [{ type: 'error', code: 11 }, 'fail'],
    [{ type: 'error', code: 13 }, 'info'],
    [{ type: 'error', code: 1000 }, 'info'],
    [{ type: 'read_ok' }, 'info'],
    [{ type: 'read_ok', value: 2 ** 60 }, 'info'],
  ])('that replies to a read with %j makes it %s', async (body, type) => {
    const reply = echo({ src: 'n1', dest: 'c1', body: { ...body, in_reply_to: 1 } });
    const lab = await startShell(`read -r request; ${reply}; ${IDLE}`);
    expect(await lab.call(1, { f: 'read', key: 1 })).toMatchObject({ type });
  });

  test('is not accused when its votes cannot be paired with requests', async () => {
    const vote = { type: 'request_vote', msg_id: 1, term: 1, last_log_index: 0, last_log_term: 0 };
    const append = {
      type: 'append_entries',
      msg_id: 2,
      term: 1,
      prev_log_index: 0,
      prev_log_term: 0,
      entries: [],
    };
    const [ask, lead] = [vote, append].map((body) => echo({ src: 'n1', dest: 'n2', body }));
    const [grant, accept] = [
      { type: 'request_vote_res', term: 1, vote_granted: true },
      { type: 'append_entries_res', in_reply_to: 2, term: 1, success: true },
    ].map((body) => echo({ src: 'n2', dest: 'n1', body }));
    const script = `case $init in *'"node_id":"n1"'*) ${ask}; read -r x; ${lead};; *) read -r x; ${grant}; read -r x; ${accept};; esac; ${IDLE}`;
    const lab = await startShell(script, { nodes: 2 });
    await waitUntil('the last reply', () => lab.lines.some(({ reply }) => reply !== undefined));
    const { verdict, findings, problems } = await lab.report();
    expect({ verdict, findings }).toEqual({ verdict: 'undecided', findings: [] });
    expect(problems[0]).toContain('"request_vote_res" without an "in_reply_to"');
    expect(problems.join()).not.toMatch(/also sent|--field/);
  });

  test('that replies to a client without "in_reply_to" is not suspected of lacking a leader', async () => {
    const reply = echo({ src: 'n1', dest: 'c1', body: { type: 'write_ok' } });
    const lab = await startShell(`read -r request; ${reply}; ${IDLE}`);
    void lab.call(1, { f: 'write', key: 1, value: 1 });
    await noticeOf(lab, 'unpairedClientReply');
    const report = await lab.report();
    expect(report).toMatchObject({ verdict: 'undecided', diagnosis: null });
    expect(describeMaelstromReport(report)[0]).toContain('to a client without "in_reply_to"');
    expect(report.problems.join()).not.toContain('leader');
  });

  test("gets Maelstrom's names, an ID on each message, and messages without a type", async () => {
    const untyped = echo({ src: 'n0', dest: 'n1', body: { Forward: 1 } });
    const script = `echo "$init" >&2; case $init in *'"node_id":"n0"'*) ${untyped};; esac; exec cat >&2`;
    const lab = await startShell(script, { nodes: 2, firstNode: 0 });
    const log = () => readFileSync(join(lab.cluster.directory, 'n1.log'), 'utf8');
    await waitUntil('the message arrives', () => /Forward.*\n/.test(log()));
    expect(
      log()
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toEqual([
      {
        id: 1,
        src: 'c0',
        dest: 'n1',
        body: { type: 'init', msg_id: 1, node_id: 'n1', node_ids: ['n0', 'n1'] },
      },
      { id: 2, src: 'n0', dest: 'n1', body: { Forward: 1 } },
    ]);
  });

  test('keeps the beginning and the end of a flood on standard error', async () => {
    const lab = new TestLab(['sh', '-c', '(echo first; head -c 20000000 /dev/zero; echo last) >&2'], {
      nodes: 1,
    });
    await expect(lab.cluster.start()).rejects.toThrow('exited');
    expect(await noticeOf(lab, 'logLimit')).toContain('more than 16 MiB');
    const log = readFileSync(join(lab.cluster.directory, 'n1.log'), 'latin1');
    expect([log.slice(0, 5), log.slice(-5), log.length < 17 * 2 ** 20]).toEqual(['first', 'last\n', true]);
  });

  test('ends the run when the recording is full', async () => {
    const lab = new TestLab(shellNode(IDLE), { nodes: 1, limits: { recordingBytes: 600 } });
    await startRun(lab);
    const { verdict, problems, recording } = await lab.report();
    expect([verdict, problems[0]]).toEqual(['undecided', expect.stringContaining('reached its limit')]);
    expect(statSync(recording).size).toBeLessThanOrEqual(600);
    expect(readFileSync(recording, 'utf8')).toMatch(/"invoke".*}\n$/);
  });
});
