import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { exitReason } from '../../../../src/cluster/local/exit-reason.ts';

test.each([
  ['throw new TypeError("broken")', 'TypeError: broken'],
  ['Promise.reject(new Error("rejected"))', 'Error: rejected'],
  ['require("./missing-program.js")', "Error: Cannot find module './missing-program.js'"],
  ['console.error("Error: handled\\nthe last line"); process.exitCode = 1', 'the last line'],
])('a process that runs %s is reported with "%s"', (program, message) => {
  const { status, signal, stderr } = spawnSync(process.execPath, ['-e', program], { encoding: 'utf8' });
  expect(exitReason({ code: status, signal, errorTail: stderr })).toBe(`exited with code 1: ${message}`);
});
