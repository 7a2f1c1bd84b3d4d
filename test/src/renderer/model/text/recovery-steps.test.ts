import { expect, test } from 'vitest';
import { describeRecovery } from '../../../../../src/renderer/model/text/recovery-steps.ts';

function textOf(logMs: number, skippedEntries?: number): string {
  return describeRecovery({
    steps: [],
    times: { snapshotMs: 0, logMs, replayMs: 0, replayedEntries: 4412, skippedEntries },
    catchUp: { state: 'waiting', sources: [], snapshotIndex: 0, entries: null, truncated: null },
  })
    .map(({ text }) => text)
    .join(' ');
}

test('a recovery states its time only if the clock advanced', () => {
  expect(textOf(80)).toMatch(/replayed 4,412 entries in 80(\.0)?\sms/);
  expect(textOf(80, 2588)).toContain('replayed 4,412 of 7,000 entries in 80');
  expect(textOf(0)).not.toContain('replayed');
});
