// Reads and checks the file of `serve --config`.
import { createReadStream } from 'node:fs';
import { editDistance } from '../../../engine/protocol/bytes/edit-distance.ts';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { checkSettings, type PartialSettings } from '../../../engine/protocol/control/node-config.ts';
import { isRecord } from '../../analysis/model/message-body.ts';
import { readText } from '../../backend/read-lines.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { parseJsonDocument } from '../common/json-document.ts';
import { remark } from '../common/terminal.ts';

/** `overrides` replace settings of the file before the check, so a template may hold placeholders for them. */
export async function readConfigFile(path: string, overrides: PartialSettings): Promise<PartialSettings> {
  try {
    const text = await readText(createReadStream(path), 'shortDocument');
    const file = parseJsonDocument(text, 'the file');
    if (!isRecord(file)) throw new Error('the file must contain a JSON object');
    const settings = withoutNulls(file, NULLABLE);
    for (const key of ['client', 'peer']) {
      const listener = settings[key];
      if (isRecord(listener))
        settings[key] = withoutUnrelatedKeys(withoutNulls(listener, LISTENER_KEYS), key);
    }
    for (const key of PATH_KEYS) if (overrides[key] === undefined) checkPath(key, settings[key]);
    for (const [key, value] of Object.entries(overrides)) if (value !== undefined) settings[key] = value;
    const merged: unknown = settings;
    checkSettings(merged);
    return merged;
  } catch (error) {
    throw new UsageError(printable(`--config ${path}: ${(error as Error).message}`));
  }
}

const PATH_KEYS = ['dataDir', 'tlsCert', 'tlsKey', 'tlsCa'] as const;

/** JSON reads the `\r` and `\n` of a Windows path such as "D:\raft\n1" as control characters. */
function checkPath(key: string, path: unknown): void {
  if (typeof path !== 'string' || !/\p{Cc}/u.test(path)) return;
  throw new Error(
    `${key} has control characters: "${path}". In JSON, a backslash starts an escape sequence. Double each backslash, or use forward slashes`,
  );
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

const LISTENER_KEYS = ['host', 'port'];

/** Ignores keys such as "comment". A misspelled host or port stays, so that the schema rejects it. */
function withoutUnrelatedKeys(listener: object, parent: string): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(listener).filter(([key]) => {
      const isRelated = LISTENER_KEYS.some((known) => editDistance(key.toLowerCase(), known) <= 2);
      if (!isRelated) remark(printable(`warning: the unknown setting ${parent}.${key} is ignored`));
      return isRelated;
    }),
  );
}
