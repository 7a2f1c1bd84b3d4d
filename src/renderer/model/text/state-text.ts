// Formats the keys and values of a sandbox node's state machine or snapshot.
import type { KeyspaceStatus } from '../../../../engine/protocol/control/node-status.ts';
import { shownValue } from '../../../shared/console/quoting.ts';
import { count } from './format.ts';
import { inlineText } from './keys.ts';

/** Returns a text such as `x = 0, y = 9`, or null if the values were not reported. */
export function stateText(keyspace: KeyspaceStatus | undefined): string | null {
  if (keyspace?.preview === undefined) return null;
  const { preview, keys } = keyspace;
  const pairs = preview.map((pair) => pair.map(quotedIfAmbiguous).join(' = '));
  const rest = keys > pairs.length ? [`${count(keys - pairs.length)} more`] : [];
  return [...pairs, ...rest].join(', ') || 'empty';
}

function quotedIfAmbiguous(text: string): string {
  const quoted = shownValue(text);
  return inlineText(/^[^\s,="]+$/.test(text) && quoted === JSON.stringify(text) ? text : quoted);
}
