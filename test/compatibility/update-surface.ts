// Adds the new entries of the public surface to public-surface.txt. It never removes an entry.
import { writeFileSync } from 'node:fs';
import { committedSurface, currentSurface, REPORT_PATH, UPDATE_COMMAND } from './surface/report.ts';

const HEADER = [
  '# The public surface of Quorumlab. Programs depend on these entries, so none may be removed.',
  `# To add new entries, run: ${UPDATE_COMMAND}`,
];

const committed = new Set(committedSurface());
const current = new Set(await currentSurface());
const added = [...current].filter((entry) => !committed.has(entry));
const missing = [...committed].filter((entry) => !current.has(entry));
writeFileSync(REPORT_PATH, `${[...HEADER, ...[...committed, ...added].sort()].join('\n')}\n`);
console.log(`Entries added to ${REPORT_PATH}: ${added.length}`);
if (missing.length > 0) {
  console.error(
    `The build lacks these entries. They stay in the report; restore them:\n${missing.join('\n')}`,
  );
  process.exitCode = 1;
}
