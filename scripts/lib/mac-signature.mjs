// Signs a macOS app ad hoc. Packaging invalidates Electron's signature, and Gatekeeper reports a downloaded app with an
// invalid signature as damaged. An ad hoc signature needs no certificate.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { run } from './processes.mjs';
import { PlainError } from './terminal.mjs';

/** @param {string} directory contains the app bundle, which must not change afterwards */
export async function signAdHoc(directory) {
  const name = (await readdir(directory)).find((entry) => entry.endsWith('.app'));
  if (name === undefined) throw new PlainError(`Cannot sign the app: ${directory} contains no app bundle.`);
  const app = join(directory, name);
  const commands = [
    // codesign rejects files that have Finder attributes.
    ['xattr', '-cr', app],
    ['codesign', '--force', '--deep', '--sign', '-', app],
    ['codesign', '--verify', '--deep', '--strict', app],
  ];
  for (const [program = '', ...args] of commands) {
    const { code, output } = await run(program, args);
    if (code !== 0)
      throw new PlainError(`Cannot sign ${app}: ${program} failed: ${output.trim().slice(-600)}`);
  }
}
