// Reads what `quorumlab playground` has embedded in the page.
import { type PlaygroundData, parsePlaygroundData } from '../../shared/playground-page.ts';

const parsed = new WeakMap<Element, PlaygroundData>();

/** Returns undefined if this page is not a playground. */
export function playgroundData(): PlaygroundData | undefined {
  const script = document.querySelector('script#playground');
  if (script === null) return undefined;
  if (!parsed.has(script) && script.textContent) parsed.set(script, parsePlaygroundData(script.textContent));
  return parsed.get(script);
}
