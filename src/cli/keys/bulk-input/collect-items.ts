// Holds the items of an atomic bulk-set, up to the most that any node accepts in one request.
import type { BulkItem } from '../../../../engine/client/client.ts';
import { counted } from '../../../analysis/model/counted.ts';
import { UsageError } from '../../../shared/usage-error.ts';

export const PASS_BATCHES = 'Pass --batches to write the items in several steps, which is not atomic';
/** The highest value of the setting `bulkItemsMax`. */
const ITEMS_MAX = 1_000_000;
/** No node accepts a longer request, and building one could exhaust the memory. */
const REQUEST_CHARACTERS_MAX = 64 * 1024 * 1024;

export async function collectItems(chunks: AsyncIterable<readonly BulkItem[]>): Promise<BulkItem[]> {
  const items: BulkItem[] = [];
  let characters = 0;
  for await (const chunk of chunks) {
    for (const item of chunk) {
      characters += requestCharacters(item[0]) + requestCharacters(item[1]);
      if (characters > REQUEST_CHARACTERS_MAX)
        throw new UsageError(
          `the keys and values exceed the limit of ${counted(REQUEST_CHARACTERS_MAX, 'character')}. ${PASS_BATCHES}`,
        );
      if (items.push(item) > ITEMS_MAX)
        throw new UsageError(`the input exceeds the limit of ${counted(ITEMS_MAX, 'item')}. ${PASS_BATCHES}`);
    }
  }
  return items;
}

/** Returns a lower bound of the length of a key or value in a request, where most control characters take six. */
function requestCharacters(data: unknown): number {
  if (data instanceof Uint8Array) return data.length;
  const text = String(data);
  let characters = text.length;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit < 0x08 || (unit > 0x0d && unit < 0x20) || unit === 0x0b) characters += 5;
  }
  return characters;
}
