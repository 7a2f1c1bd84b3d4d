// Lists the JSON requests that the parser knows and the fields that it reads from each of them.
import { parseRequest } from '../../../engine/protocol/json-lines/request.ts';
import type { Json } from '../node-process.ts';

/** Values for required fields. The parser must accept a request, or it would stop before reading every field. */
const REQUIRED_FIELDS: Json = {
  key: 'a',
  value: '1',
  expected: '1',
  items: [{ key: 'a', value: '1' }],
  compare: [{ key: 'a', value: '1' }],
  else: [{ command: 'get', key: 'a' }],
  ttl_ms: 3_600_000,
  watch: 'w',
  password: 'p',
  node_id: 4,
  by: 5,
  client_address: 'host:1',
  peer_address: 'host:2',
};
const REQUIRED_BY_COMMAND: Record<string, Json> = { getrange: { start: 0, end: 1 }, setrange: { offset: 0 } };

export interface TracedRequest {
  command: string;
  /** The paths of the fields that the parser reads. */
  fields: string[];
  /** A valid request that has no other fields. */
  sample: Json;
}

/** Returns the requests among `candidates`. */
export function traceRequests(candidates: string[]): TracedRequest[] {
  return candidates.flatMap((command) => {
    // `type` is an alias that the parser reads only when `command` is absent.
    const body = { type: command, ...REQUIRED_FIELDS, ...REQUIRED_BY_COMMAND[command] };
    const fields = new Set<string>();
    const parsed = parseWith(trace(body, '', fields), JSON.stringify(body));
    if (parsed.type === 'refused') {
      if (parsed.code === 'UNKNOWN_COMMAND') return [];
      throw new Error(`Add the required fields of "${command}" to ${import.meta.url}: ${parsed.reply}`);
    }
    const sample = Object.fromEntries(Object.entries(body).filter(([name]) => fields.has(`.${name}`)));
    return [{ command, fields: [...fields], sample }];
  });
}

/** Records every field that is read. Fields are not enumerable, so the check for unknown fields sees none. */
function trace(value: unknown, path: string, fields: Set<string>): unknown {
  if (Array.isArray(value)) return value.map((item) => trace(item, `${path}[]`, fields));
  if (typeof value !== 'object' || value === null) return value;
  return new Proxy(value as Json, {
    ownKeys: () => [],
    get(target, name) {
      if (typeof name !== 'string') return undefined;
      fields.add(`${path}.${name}`);
      return trace(target[name], `${path}.${name}`, fields);
    },
  });
}

/** The parser takes a line, so JSON.parse is replaced for the duration of this synchronous call. */
function parseWith(body: unknown, line: string): ReturnType<typeof parseRequest> {
  const { parse } = JSON;
  JSON.parse = (text, reviver) => (text === line ? body : parse(text, reviver));
  try {
    return parseRequest(line);
  } finally {
    JSON.parse = parse;
  }
}
