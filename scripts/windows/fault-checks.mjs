// Checks of fault injection: the test cluster, the testbed and the console commands.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { inProject } from '../lib/paths.mjs';
import { quorumlab, startService, waitFor } from './support.mjs';

const PAUSE_LESSON = `title: Pause and stop
steps:
  - do: pause leader
    expect: [new leader within 10s, writes within 10s]
  - do: heal
    expect: all level within 30s
  - do: pause n1
  - do: kill n1
  - do: restart n1
    expect: all level within 30s
  - do: pause n2
  - do: resume n2
  - do: snapshot n2
  - do: pause n2
  - do: stop n2
  - do: restart n2
    expect: [all level within 30s, nothing lost]
  - do: fault n3 sync-hangs
  - do: set color blue
  - do: stop n3
`;

async function testCluster() {
  const { startCluster } = await import(pathToFileURL(inProject('out', 'main', 'testing.js')).href);
  const cluster = await startCluster();
  try {
    const client = cluster.client();
    await client.set('last', 'start');
    let last = 'start';
    for (const fault of ['fillDisk', 'pause', 'cutOff', 'cutPower', 'kill']) {
      const victim = await cluster[fault]();
      assert.notEqual(await cluster.leader(), victim, `the leader is unchanged after ${fault}`);
      assert.equal((await client.get('last')).value, last);
      await client.set('last', fault);
      last = fault;
      await cluster.heal();
    }
  } finally {
    await cluster.stop();
  }
}

/** A paused node accepts connections, does not reply until it is resumed, and does not outlive its parent. */
async function testbed() {
  const { child, info } = await startService(['testbed']);
  /** @param {string} path @param {object} body @returns {Promise<{ id: string, leader_address: string }>} */
  const post = async (path, body) => {
    // `fetch` enables TCP keep-alive before it connects, which fails under Wine 8.
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, agent: false };
    const [response] = await once(request(info.url + path, options).end(JSON.stringify(body)), 'response');
    const reply = await text(response);
    assert.equal(response.statusCode, 200, reply);
    return JSON.parse(reply);
  };
  const { id, leader_address: address } = await post('/clusters', { nodes: 1 });
  await post(`/clusters/${id}/pause`, { node: 1 });
  let replies = '';
  const socket = connect(Number(address.split(':')[1]), '127.0.0.1').on('error', () => {});
  socket.on('data', (bytes) => {
    replies += bytes;
  });
  socket.write('{"command":"ping"}\n');
  await quorumlab(['status', '-e', address, '-d', 500], { code: 3 });
  assert.equal(replies, '');
  await post(`/clusters/${id}/heal`, {});
  await waitFor('the reply of the resumed node', () => replies.includes('"ok"'));
  await post(`/clusters/${id}/pause`, { node: 1 });
  assert.equal(socket.closed, false);
  child.kill('SIGKILL');
  await waitFor('the paused node to exit with its parent', () => socket.closed);
}

async function pauseAndStop() {
  writeFileSync('pause.yaml', PAUSE_LESSON.replaceAll('\n', '\r\n'));
  await quorumlab(['lesson', 'pause.yaml', '--recording', 'pause.tape.jsonl']);
  await quorumlab(['recording', 'check', 'pause.tape.jsonl']);
  const recording = readFileSync('pause.tape.jsonl', 'utf8');
  assert.match(recording, /"kind":"pause"/);
  assert.doesNotMatch(recording, /did not stop within|exited with code/);
}

export const FAULT_CHECKS = { 'test-cluster': testCluster, testbed, 'pause-and-stop': pauseAndStop };
