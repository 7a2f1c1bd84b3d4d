// Rejects the JSON files of other tools that would otherwise load as valid items.
import { bytesOfBase64 } from '../../../../engine/protocol/operations/json-value.ts';
import { UsageError } from '../../../shared/usage-error.ts';

type Fields = Record<string, unknown>;

const CONVERT_ETCD_DUMP = `jq -c '.kvs[] | {key, key_encoding: "base64", value: (.value // ""), encoding: "base64"}' dump.json | quorumlab bulk-set`;
const CONVERT_CONSUL_EXPORT = `jq -c '.[] | {key: (.key // .Key), value: (.value // .Value // ""), encoding: "base64"}' export.json | quorumlab bulk-set`;

/** Throws a UsageError if `json`, the first value of the input, belongs to another kind of file. */
export function rejectForeignJson(json: string): void {
  let fields: Fields;
  try {
    fields = Object(JSON.parse(json));
  } catch {
    return; // The caller reports the syntax error with its line.
  }
  const kind = foreignKind(fields);
  if (kind !== null) throw new UsageError(`the file is ${kind}`);
}

function foreignKind(fields: Fields): string | null {
  if (isEtcdDump(fields))
    return `a JSON dump from etcdctl, with keys and values in base64. Load it with \`${CONVERT_ETCD_DUMP}\``;
  if (isConsulExport(fields))
    return `an export from Consul, with values in base64. Load it with \`${CONVERT_CONSUL_EXPORT}\`. If the values are plain text, remove the field "flags"`;
  if ('process' in fields && (fields.type === 'invoke' || fields.process === 'nemesis'))
    return 'a history of client operations. Check it with `quorumlab check`';
  if ('key' in fields) return null;
  if (fields.format === 'quorumlab-backup') return 'a Quorumlab backup. Load it with `quorumlab restore`';
  return typeof fields.tape === 'number' ? 'a recording. Check it with `quorumlab recording check`' : null;
}

/** Matches an item of `consul kv export`, or of Consul's HTTP API, whose names have capitals. */
function isConsulExport(fields: Fields): boolean {
  const [key, flags, value] = [
    fields.key ?? fields.Key,
    fields.flags ?? fields.Flags,
    fields.value ?? fields.Value ?? '',
  ];
  const isBase64 = typeof value === 'string' && bytesOfBase64(value) !== null;
  return typeof key === 'string' && typeof flags === 'number' && isBase64 && !('encoding' in fields);
}

/** Matches the output of `etcdctl get -w json`, or one element of its `kvs`. */
function isEtcdDump(fields: Fields): boolean {
  if (typeof fields.key !== 'string') return Array.isArray(fields.kvs) || 'revision' in Object(fields.header);
  return (
    'mod_revision' in fields &&
    !('key_encoding' in fields) &&
    /^[ -~]+$/.test(bytesOfBase64(fields.key) ?? '')
  );
}
