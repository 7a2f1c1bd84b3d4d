// Measures builds in turn, and prints their medians side by side.
import { median } from './desktop-cost.mjs';
import { step } from './terminal.mjs';

/** @typedef {{ name: string, root: string, rounds: Map<string, number>[] }} Build */

/** Prints the medians of each build. @param {Build[]} builds */
export function printTable(builds) {
  const hasRatio = builds.length === 2;
  const rows = [['', ...builds.map(({ name }) => name), ...(hasRatio ? ['ratio'] : [])]];
  for (const metric of new Set(builds.flatMap(({ rounds }) => [...(rounds[0]?.keys() ?? [])]))) {
    const values = builds.map(({ rounds }) => median(rounds.map((round) => round.get(metric) ?? Number.NaN)));
    const [before = 0, after = 0] = values;
    const ratio = before > 0 ? (after / before).toFixed(2) : '–';
    rows.push([
      metric,
      ...values.map((value) => (Number.isNaN(value) ? '–' : value.toFixed(1))),
      ...(hasRatio ? [ratio] : []),
    ]);
  }
  for (const [metric = '', ...cells] of rows)
    process.stdout.write(`${metric.padEnd(44)}${cells.map((cell) => cell.padStart(12)).join('')}\n`);
}

/**
 * Adds the measurements to each build. The order alternates, so that a drift of the machine's speed affects both builds.
 * @param {Build[]} builds
 * @param {number} roundsCount
 * @param {(build: Build) => Promise<Map<string, number>>} measure
 */
export async function alternate(builds, roundsCount, measure) {
  for (let round = 1; round <= roundsCount; round++) {
    for (const build of round % 2 === 1 ? builds : builds.toReversed())
      build.rounds.push(await step(`round ${round} of ${roundsCount}: ${build.name}`, () => measure(build)));
  }
}
