// Checks of the command line. Each runs in its own empty working directory.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get as httpGet } from 'node:http';
import { text } from 'node:stream/consumers';
import { isAlive } from '../lib/lock.mjs';
import { CLI, freeBasePort, quorumlab, startNodeJs, startService, waitFor } from './support.mjs';

const VALUE = 'grüße "世界" C:\\temp';

/** Starts `quorumlab cluster`. Its `kill` kills only that command and waits for the nodes. @param {(string | number)[]} flags */
async function startCluster(...flags) {
  const { child, exited, info } = await startService([
    'cluster',
    '--json',
    '-p',
    await freeBasePort(),
    ...flags,
  ]);
  /** @type {{ id: number, pid: number, client: string }[]} */
  const nodes = info.nodes;
  const kill = async () => {
    child.kill('SIGKILL');
    await exited;
    await waitFor('the nodes to exit with their parent', () => nodes.every(({ pid }) => !isAlive(pid)));
  };
  return { nodes, kill, endpoints: ['-e', nodes.map(({ client }) => client).join(','), '-d', 20_000] };
}

/** @param {string} key @param {(string | number)[]} endpoints */
async function get(key, endpoints) {
  return JSON.parse(await quorumlab(['get', key, '--json', ...endpoints])).value;
}

async function keys() {
  const { endpoints } = await startCluster('--data-dir', 'data');
  await quorumlab(['set', 'text', VALUE, ...endpoints]);
  assert.equal(await get('text', endpoints), VALUE);
  await quorumlab(['set', 'piped', ...endpoints], { input: 'one\r\ntwo' });
  assert.equal(await get('piped', endpoints), 'one\r\ntwo');
  const watch = startNodeJs([CLI, 'watch', 'count', ...endpoints]);
  let count = 0;
  await waitFor('the watch to report a change', async () => {
    assert.equal(watch.child.exitCode, null, watch.output.all);
    assert.equal(JSON.parse(await quorumlab(['incr', 'count', '--json', ...endpoints])).value, ++count);
    return watch.output.stdout.includes('count');
  });
  await quorumlab(['delete', 'piped', ...endpoints]);
  assert.deepEqual((await quorumlab(['scan', '--keys', ...endpoints])).trim().split('\n'), ['count', 'text']);
}

async function failoverAndRecording() {
  const { nodes, endpoints, kill } = await startCluster(
    '--data-dir',
    'data',
    '--recording',
    'run.tape.jsonl',
  );
  const leader = async () => JSON.parse(await quorumlab(['status', '--json', ...endpoints])).leader;
  await quorumlab(['set', 'text', VALUE, ...endpoints]);
  const first = await leader();
  const victim = nodes.find(({ id }) => id === first);
  assert.ok(victim, `status reports the unknown leader ${first}`);
  process.kill(victim.pid, 'SIGKILL');
  assert.equal(await get('text', endpoints), VALUE);
  assert.notEqual(await leader(), first);
  await kill();
  await quorumlab(['recording', 'check', 'run.tape.jsonl']);
  await quorumlab(['recording', 'html', 'run.tape.jsonl', '-o', 'run.html']);
}

async function backupAndRestore() {
  const source = await startCluster('--data-dir', 'source', '--nodes', 1);
  await quorumlab(['set', 'text', 'old', ...source.endpoints]);
  await quorumlab(['backup', 'my keys.jsonl', ...source.endpoints]);
  await quorumlab(['set', 'text', VALUE, ...source.endpoints]);
  // The second backup replaces an existing file.
  await quorumlab(['backup', 'my keys.jsonl', ...source.endpoints]);
  const target = await startCluster('--data-dir', 'target', '--nodes', 1);
  await quorumlab(['restore', 'my keys.jsonl', ...target.endpoints]);
  assert.equal(await get('text', target.endpoints), VALUE);
}

async function walAndRestart() {
  const first = await startCluster('--data-dir', 'data', '--nodes', 1);
  await quorumlab(['set', 'durable', VALUE, ...first.endpoints]);
  // The running node holds the lock.
  await quorumlab(['wal', 'verify', 'data/n1'], { code: 2 });
  await first.kill();
  await quorumlab(['wal', 'verify', 'data/n1']);
  assert.match(await quorumlab(['wal', 'dump', 'data/n1']), /durable/);
  await quorumlab(['wal', 'repair', 'data/n1']);
  const second = await startCluster('--data-dir', 'data');
  assert.equal(await get('durable', second.endpoints), VALUE);
}

/** Recovers from the directory of one node, which `serve` opens, and from that of a whole cluster. */
async function recover() {
  const lost = await startCluster('--data-dir', 'data');
  await quorumlab(['set', 'text', VALUE, ...lost.endpoints]);
  const survivor = lost.nodes[0]?.client ?? '';
  await waitFor('n1 to apply the write', async () => {
    const { output, exited } = startNodeJs([CLI, 'get', 'text', '--stale', '--json', '-e', survivor]);
    return (await exited) === 0 && JSON.parse(output.stdout).value === VALUE;
  });
  await lost.kill();
  const { clusterId } = JSON.parse(
    await quorumlab(['recover', 'data/n1', '--to', 'node', '--yes', '--json']),
  );
  const port = await freeBasePort();
  const ports = ['--client-port', port, '--peer-port', port + 100];
  await startService([
    'serve',
    '--id',
    1,
    '--data-dir',
    'node',
    '--cluster-id',
    clusterId,
    ...ports,
    '--json',
  ]);
  assert.equal(await get('text', ['-e', port, '-d', 20_000]), VALUE);
  await quorumlab(['recover', 'data', '--to', 'cluster', '--yes']);
  const recovered = await startCluster('--data-dir', 'cluster');
  assert.equal(recovered.nodes.length, 1);
  assert.equal(await get('text', recovered.endpoints), VALUE);
}

async function panel() {
  const args = ['panel', '--data-dir', 'data', '--port', 0, '--no-open', '--json'];
  const { info } = await startService(args, { QUORUMLAB_PORTS: 'any' });
  /** @param {string | URL} url */
  const download = async (url) => {
    const [response] = await once(httpGet(url, { agent: false }), 'response');
    assert.equal(response.statusCode, 200, `GET ${url} returned ${response.statusCode}`);
    return text(response);
  };
  const script = /<script[^>]* src="([^"]+)"/.exec(await download(info.url))?.[1];
  assert.ok(script, 'the page has no script');
  assert.notEqual(await download(new URL(script, info.url)), '');
}

export const CLI_CHECKS = {
  keys,
  'failover-and-recording': failoverAndRecording,
  'backup-and-restore': backupAndRestore,
  'wal-and-restart': walAndRestart,
  recover,
  panel,
};
