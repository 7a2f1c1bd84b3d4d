// Which lessons a kind of cluster does not support, and why.

import {
  type ClusterEngine,
  PROFILES,
  type StatusField,
} from '../../../engine/protocol/control/engine-profile.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import { engineRefusal } from '../../shared/console/refusal.ts';
import { isDiskSubjectId } from '../../shared/disk-subjects.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';

/** The expectations about values that only some kinds of cluster report. */
const MEASUREMENTS: readonly { pattern: RegExp; field: StatusField; name: string }[] = [
  { pattern: /^drops in /i, field: 'drops', name: 'dropped messages' },
  { pattern: /^write latency /i, field: 'writeLatency', name: 'its write latency' },
];

/** Null when the lesson can be taken. */
export function lessonRefusal(engine: ClusterEngine, { steps, timeouts, sandbox }: Lesson): string | null {
  const { label, reports, unsupported } = PROFILES[engine];
  if (unsupported.steps !== undefined && sandbox) return unsupported.steps;
  if (unsupported.timeouts !== undefined && Object.keys(timeouts).length > 0) return unsupported.timeouts;
  if (unsupported.disks !== undefined && steps.some(({ show }) => isDiskSubjectId(show)))
    return unsupported.disks;
  for (const line of steps.flatMap((step) => step.do)) {
    // Whom a $name means does not matter here.
    const parsed = parseConsoleLine(line.replace(/\$[a-z]+/g, 'n1'));
    const refusal = parsed.ok && parsed.command !== null ? engineRefusal(engine, parsed.command) : null;
    if (refusal !== null) return refusal;
  }
  const expectations = steps.flatMap((step) => step.expect);
  const missing = MEASUREMENTS.find(
    ({ pattern, field }) => !reports.includes(field) && expectations.some((text) => pattern.test(text)),
  );
  return missing === undefined ? null : `${label} does not report ${missing.name}, which the lesson checks`;
}
