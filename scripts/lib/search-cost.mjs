// One round of the search benchmark: `node search-cost.mjs BUNDLE`. Prints the results as JSON.
import assert from 'node:assert/strict';
import { pathToFileURL } from 'node:url';

const { searchSchedule, DEFAULT_RULES } = await import(pathToFileURL(process.argv[2] ?? '').href);

/** @param {Record<string, boolean>} rules @param {string} verdict */
function measure(rules, verdict) {
  const cpu = process.cpuUsage();
  const search = searchSchedule({ rules, edits: {}, seed: 1, budgetMoves: 300_000, sizes: [3, 4, 5] });
  let step = search.next();
  while (!step.done) step = search.next();
  assert.equal(step.value.verdict, verdict);
  const { user, system } = process.cpuUsage(cpu);
  return { moves: step.value.moves, cpuMs: (user + system) / 1000 };
}

const figure8 = measure({ ...DEFAULT_RULES, 'current-term-commit': false }, 'unsafe');
const paper = measure(DEFAULT_RULES, 'nothingFound');
process.stdout.write(
  JSON.stringify({
    'Find Figure 8, ms of CPU': figure8.cpuMs,
    'Moves per CPU second': (paper.moves / paper.cpuMs) * 1000,
  }),
);
