import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { readConfigFile } from '../../../../src/cli/cluster/config-file.ts';
import { parseJsonDocument } from '../../../../src/cli/common/json-document.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorumlab-config-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(content: string | Buffer, overrides = {}) {
  const path = join(folder, 'node.json');
  writeFileSync(path, content);
  return readConfigFile(path, overrides);
}

test.each(['utf8', 'utf16le'] as const)('reads %s with a byte order mark', async (encoding) => {
  expect(await read(Buffer.from('\ufeff{"dataDir":"café"}\r\n', encoding))).toEqual({ dataDir: 'café' });
});

test.each([
  [Buffer.from('{\n"dataDir":"café"}', 'latin1'), 'the file is not valid UTF-8'],
  ['{"client":{"hots":"::1"}}', 'client: Unrecognized key: "hots"'],
  ['{"peer":{"Port":1}}', 'peer: Unrecognized key: "Port"'],
  ['{"client":"127.0.0.1:1"}', 'client: must be an object such as'],
  ['{"peers":[{"id":1,"peer":"a:1","client":2}]}', 'peers.0.client: must be host:port'],
  ['{"password":null}', 'password:'],
  ['{"a\\nb":1}', '"a\\nb"'],
  ['{\n“nodeId”:1}', "Expected property name or '}' in line 2"],
  [String.raw`{"dataDir":"C:\temp"}`, String.raw`dataDir has control characters: "C:\temp"`],
  [String.raw`{"tlsCa":"C:\users"}`, 'Bad Unicode escape in line 1'],
  ['[]', 'must contain a JSON object'],
  [`{${' '.repeat(100_000)}}`, 'limit of 100,000 characters'],
])('rejects invalid file %#', async (content, message) => {
  await expect(read(content)).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining(message),
  });
});

test('accepts null for a default and a placeholder for an overridden key', async () => {
  const text = '{"nodeId":2,"dataDir":null,"client":{"host":null},"password":""}';
  expect(await read(text, { password: 'p', nodeId: undefined })).toEqual({
    nodeId: 2,
    client: {},
    password: 'p',
  });
});

test('ignores an unrelated key in a listener, with a warning', async () => {
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  expect(await read('{"client":{"port":1,"comment":"public"}}')).toEqual({ client: { port: 1 } });
  expect(stderr).toHaveBeenCalledWith(expect.stringContaining('client.comment is ignored'));
});

test('counts JSON values only outside strings', () => {
  expect(() => parseJsonDocument('['.repeat(500_001), 'it')).toThrow('limit of 500000 JSON values');
  const text = `"${','.repeat(500_001)}`;
  expect(parseJsonDocument(JSON.stringify(text), 'it') === text).toBe(true);
});
