import { expect, test } from 'vitest';
import { describeRecovery } from '../../../../../src/renderer/model/text/recovery-steps.ts';

function textOf(logMs: number): string {
  return describeRecovery({
    steps: [],
    times: { snapshotMs: 0, logMs, replayMs: 0, replayedEntries: 4412 },
    catchUp: { state: 'waiting', sources: [], snapshotIndex: 0, entries: null, truncated: null },
  })
    .map(({ text }) => text)
    .join(' ');
}

test('a recovery states its time only if the clock advanced', () => {
  expect(textOf(80)).toMatch(/replayed 4,412 entries in 80(\.0)?\sms/);
  expect(textOf(0)).not.toContain('replayed');
});
