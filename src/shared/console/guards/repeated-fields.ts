// Finds a field that a JSON request gives twice. The parser keeps only the last value, which stored lines rely on.
import { excerpt } from '../line.ts';

/** The fields whose elements are items, conditions or operations. Any other nested JSON is a value. */
const LIST_FIELDS = ['items', 'compare', 'then', 'else'];

interface Container {
  /** `fields` is a request or one of its parts, `list` an array of such parts, and `value` the user's data. */
  kind: 'fields' | 'list' | 'value';
  /** The names so far, which are recorded only for `fields`. */
  names: Set<string>;
  lastName: string;
}

/** Returns an error message if a valid request, transaction or array of items repeats a field, or null. */
export function refusalOfRepeatedField(json: string): string | null {
  const open: Container[] = [];
  let [stringStart, stringEnd, isInString] = [0, 0, false];
  for (const { 0: token, index } of json.matchAll(/\\.|["{}[\]:]/g)) {
    const parent = open.at(-1);
    if (token === '"') {
      if (isInString) stringEnd = index + 1;
      else stringStart = index;
      isInString = !isInString;
    } else if (isInString) continue;
    else if (token === '{' || token === '[')
      open.push({ kind: kindOf(token, parent), names: new Set(), lastName: '' });
    else if (token !== ':') open.pop();
    else if (parent?.kind === 'fields') {
      const name: string = JSON.parse(json.slice(stringStart, stringEnd));
      if (parent.names.has(name)) return `The field "${excerpt(name)}" is given twice. Remove one of them.`;
      parent.names.add(name);
      parent.lastName = name;
    }
  }
  return null;
}

/** Like `refusalOfRepeatedField`, for the argument of bulk-set. The fields of an object are keys, whose last value applies. */
export function refusalOfBatchField(json: string): string | null {
  return json.startsWith('[') ? refusalOfRepeatedField(json) : null;
}

function kindOf(bracket: string, parent: Container | undefined): Container['kind'] {
  if (bracket === '{') return parent === undefined || parent.kind === 'list' ? 'fields' : 'value';
  return parent === undefined || LIST_FIELDS.includes(parent.lastName) ? 'list' : 'value';
}
