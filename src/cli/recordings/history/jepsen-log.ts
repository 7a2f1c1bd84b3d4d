// Reads Jepsen's text formats, history.txt and jepsen.log. An operation is a line with the columns process, type,
// function, value and, optionally, error. In the log, a prefix precedes the columns.
import { EdnSplitter, parseEdnOperation } from './edn.ts';
import { type Fields, LineError, type Source } from './entries.ts';

const OPERATION = /(?:^|\s)(\d+|:?[A-Za-z][\w.-]*)\s+:(invoke|ok|fail|info)\s+:(\S+)\s*(.*)/;
const OPERATION_START = /(?:^|jepsen\.(?:util|print):?(?: -)?)\s*\d+\s+:/;

export function isLogOperation(row: string): boolean {
  return OPERATION.test(row);
}

/** Also true for a damaged operation, which must not be skipped as an ordinary log line. */
export function startsLogOperation(row: string): boolean {
  return OPERATION_START.test(row) || isLogOperation(row);
}

/** Throws a LineError. */
export function parseLogOperation({ line, text }: Source): Fields {
  const [, process, type, f, rest = ''] = OPERATION.exec(text) ?? [];
  if (process === undefined)
    throw new LineError(line, 'expected a process, :invoke, :ok, :fail or :info, a function and a value');
  if (/^:?nemesis$/.test(process)) return { process, type, f, value: rest };
  const fields = { process: /^\d/.test(process) ? Number(process) : process, type, f };
  if (type === 'fail' || type === 'info') return fields;
  const splitter = new EdnSplitter();
  const [source] = [...splitter.push(`{:value [${rest.split('\t', 1)[0]}]}`, line)];
  splitter.finish();
  const values = source === undefined ? [] : (parseEdnOperation(source).value as unknown[]);
  if (values.length > 1) throw new LineError(line, `expected one EDN value, got ${rest.slice(0, 60)}`);
  return { ...fields, value: values[0] };
}
