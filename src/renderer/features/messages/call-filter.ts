// Selects the rows of the message table.
import type { Call } from '../../../analysis/model/call.ts';

/** Each field holds the text of a control. An empty text matches every call. */
export interface CallFilter {
  node: string;
  type: string;
  term: string;
  index: string;
}

export const NO_FILTER: CallFilter = { node: '', type: '', term: '', index: '' };

export function matches(call: Call, { node, type, term, index }: CallFilter): boolean {
  const [first, last] = call.indexes ?? [Number.NaN, Number.NaN];
  return (
    (node === '' || call.from === Number(node) || call.to === Number(node)) &&
    (type === '' || call.type === type) &&
    (term === '' || call.term === Number(term)) &&
    (index === '' || (first <= Number(index) && Number(index) <= last))
  );
}
