import { expect, test } from 'vitest';
import { parseRequest } from '../../../../../engine/protocol/json-lines/request.ts';
import { EtcdStore } from '../../../../../src/addons/etcd/node/store.ts';

/** Returns the value that etcd is asked to compare with, while the key holds `stored`. */
async function comparedValue(stored, fields) {
  let compared = null;
  const call = async (path, body) => {
    const header = { revision: '1' };
    if (path === '/v3/kv/range') return { header, kvs: [{ value: btoa(stored), mod_revision: '1' }] };
    compared = atob(body.compare[0].value);
    return { header, succeeded: true };
  };
  await new EtcdStore({ call }, 1000).write(parseRequest(JSON.stringify(fields)).proposal.command);
  return compared;
}

test.each(['{"a":1}', '{"a": 1}'])('text that also stands for JSON matches %s in etcd', async (stored) => {
  const operand = { key: 'k', or_json: true };
  const cas = { command: 'cas', ...operand, expected: '{"a": 1}', value: 'new' };
  const compare = [{ ...operand, value: '{"a": 1}' }];
  const txn = { command: 'txn', compare, else: [{ command: 'delete', key: 'k' }] };
  expect([await comparedValue(stored, cas), await comparedValue(stored, txn)]).toEqual([stored, stored]);
});

test.each([
  ['1.1', '1.10'],
  ['10', '10.0'],
  ['100', '1e2'],
  ['{"a":1}', '{"a": 1.0}'],
])('the text %s in etcd does not match %s', async (stored, expected) => {
  const cas = { command: 'cas', key: 'k', or_json: true, expected, value: 'new' };
  expect(await comparedValue(stored, cas)).toBe(expected);
});
