// Assigns a color to each term.
import type { Logs } from '../../../drawings/logs/node-logs.ts';

/** The number of term colors in tokens.css. */
export const TERM_COLOURS = 8;
/** A term never has the color of this many terms before it in the logs. */
const DISTINCT_TERMS = 4;
/** In tokens.css, two colors have adjacent hues if their numbers differ by one of these. */
const SIMILAR_DISTANCES = [3, 5];

/** The colour of each term in the logs, counted from 1. */
export function termColours({ nodes }: Logs): ReadonlyMap<number, number> {
  const terms = new Set(nodes.flatMap(({ runs }) => runs.map(({ term }) => term)));
  const colours = new Map<number, number>();
  for (const term of [...terms].filter((each) => each > 0).sort((a, b) => a - b)) {
    const taken = [...colours.values()].slice(-DISTINCT_TERMS);
    let colour = ((term - 1) % TERM_COLOURS) + 1;
    const previous = taken.at(-1) ?? colour;
    while (taken.includes(colour) || SIMILAR_DISTANCES.includes(Math.abs(colour - previous)))
      colour = (colour % TERM_COLOURS) + 1;
    colours.set(term, colour);
  }
  return colours;
}

/** The name of a term's colour in tokens.css. */
export function termColour(colours: ReadonlyMap<number, number>, term: number): string {
  return colours.has(term) ? `--term-${colours.get(term)}` : '--paused';
}
