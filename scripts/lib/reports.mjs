// Reads the JSON reports of vitest and Playwright into one kind of tally.
import { existsSync, readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { inProject, projectRoot } from './paths.mjs';

/**
 * @typedef {object} Tally
 * @property {number} passed
 * @property {number} failed
 * @property {number} skipped
 * @property {string[]} reasons what failed and what was skipped, each with its name and why
 * @property {FileTime[]} times
 *
 * @typedef {{ file: string, ms: number }} FileTime the time of a file's tests; `file` is relative to test/
 */

/** @param {Partial<Tally>} [counts] @returns {Tally} */
export function tally(counts = {}) {
  return { passed: 0, failed: 0, skipped: 0, reasons: [], times: [], ...counts };
}

/** @param {Tally[]} tallies */
export function sum(tallies) {
  const total = tally();
  for (const one of tallies) {
    total.passed += one.passed;
    total.failed += one.failed;
    total.skipped += one.skipped;
    total.reasons.push(...one.reasons);
    total.times.push(...one.times);
  }
  return total;
}

/** @param {string} file @returns {any} */
function readReport(file) {
  if (!existsSync(file)) return undefined;
  return JSON.parse(readFileSync(file, 'utf8'));
}

/**
 * A file that could not be loaded holds no failed test, and is one failure all the same.
 * @param {string} file
 * @returns {Tally | undefined}
 */
export function readVitestReport(file) {
  const report = readReport(file);
  if (report === undefined) return undefined;
  const brokenFiles = report.testResults.filter(
    (/** @type {any} */ result) =>
      result.status === 'failed' &&
      !result.assertionResults.some((/** @type {any} */ test) => test.status === 'failed'),
  );
  const skipped = report.numPendingTests + report.numTodoTests;
  return tally({
    passed: report.numPassedTests,
    failed: report.numFailedTests + brokenFiles.length,
    skipped,
    reasons: [
      ...brokenFiles.map((/** @type {any} */ result) => `${result.name}: ${result.message}`),
      ...report.testResults.flatMap(namesOf),
    ],
    times: report.testResults.map((/** @type {any} */ result) => ({
      file: relative(inProject('test'), result.name).replaceAll(sep, '/'),
      ms: result.endTime - result.startTime,
    })),
  });
}

/** What failed, in which file and with which message, and what was skipped. @param {any} result of a file */
function namesOf(result) {
  return result.assertionResults.flatMap((/** @type {any} */ test) => {
    if (test.status === 'failed')
      return [
        `failed: ${relative(projectRoot, result.name)}: ${test.fullName}: ${firstLine(test.failureMessages[0])}`,
      ];
    return ['pending', 'skipped', 'todo'].includes(test.status) ? [`skipped: ${test.fullName}`] : [];
  });
}

/** @param {string | undefined} message */
function firstLine(message) {
  return stripVTControlCharacters(message ?? '').split('\n', 1)[0];
}

/** @param {any} suite @returns {any[]} */
function specsOf(suite) {
  return [...(suite.specs ?? []), ...(suite.suites ?? []).flatMap(specsOf)];
}

/** @param {string} file @returns {Tally | undefined} */
export function readPlaywrightReport(file) {
  const report = readReport(file);
  if (report === undefined) return undefined;
  const reasons = report.suites.flatMap(specsOf).flatMap((/** @type {any} */ spec) =>
    spec.tests
      .filter((/** @type {any} */ test) => test.status === 'skipped' || test.status === 'unexpected')
      .map((/** @type {any} */ test) => {
        if (test.status === 'unexpected')
          return `failed: ${spec.file}: ${spec.title}: ${firstLine(test.results.at(-1)?.error?.message)}`;
        const note = test.annotations.find((/** @type {any} */ annotation) => annotation.description);
        return `skipped: ${spec.title}${note ? ` (${note.description})` : ''}`;
      }),
  );
  const outside = report.errors.map((/** @type {any} */ error) => error.message ?? String(error));
  const { expected, unexpected, flaky, skipped } = report.stats;
  return tally({
    passed: expected + flaky,
    failed: unexpected + outside.length,
    skipped,
    reasons: [...reasons, ...outside],
    times: report.suites.map((/** @type {any} */ suite) => ({
      file: `e2e/${suite.file}`,
      ms: durationOf(suite),
    })),
  });
}

/** Returns the sum of the times of a Playwright suite's tests. @param {any} suite */
function durationOf(suite) {
  const results = specsOf(suite).flatMap((spec) =>
    spec.tests.flatMap((/** @type {any} */ test) => test.results),
  );
  return results.reduce((total, { duration }) => total + duration, 0);
}
