// Reads and checks the file of `serve --config`.
import { createReadStream } from 'node:fs';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { checkSettings, type PartialSettings } from '../../../engine/protocol/control/node-config.ts';
import { readText } from '../../backend/read-lines.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { parseJsonDocument } from '../common/json-document.ts';

const CHARACTERS_MAX = 100_000;

/** `overrides` replace settings of the file before the check, so a template may hold placeholders for them. */
export async function readConfigFile(path: string, overrides: PartialSettings): Promise<PartialSettings> {
  try {
    const text = await readText(createReadStream(path), 'document');
    if (text.length > CHARACTERS_MAX)
      throw new Error(`the file exceeds the limit of ${CHARACTERS_MAX.toLocaleString('en-US')} characters`);
    const file = parseJsonDocument(text, 'the file');
    if (!isObject(file)) throw new Error('the file must contain a JSON object');
    const settings = withoutNulls(file, NULLABLE);
    for (const key of ['client', 'peer']) {
      const listener = settings[key];
      if (isObject(listener)) settings[key] = withoutNulls(listener, ['host', 'port']);
    }
    for (const [key, value] of Object.entries(overrides)) if (value !== undefined) settings[key] = value;
    const merged: unknown = settings;
    checkSettings(merged);
    return merged;
  } catch (error) {
    throw new UsageError(printable(`--config ${path}: ${(error as Error).message}`));
  }
}

/** For these keys, null selects the default. It does not for secrets, where it may be a failed substitution. */
const NULLABLE = [
  'nodeId',
  'clusterId',
  'dataDir',
  'wasMember',
  'client',
  'peer',
  'peers',
  'join',
  'leaseReads',
];

function withoutNulls(object: object, keys: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(object).filter(([key, value]) => value !== null || !keys.includes(key)),
  );
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
