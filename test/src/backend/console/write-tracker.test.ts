// The outcome of a typed write.
import { expect, test, vi } from 'vitest';
import { WriteTracker } from '../../../../src/backend/console/write-tracker.ts';
import { EntryTracker } from '../../../../src/backend/requests/entry-tracker.ts';
import { viewAfter } from '../../renderer/sample-view.ts';

test('a definite failure remains a failure if the accepted entry is not committed', () => {
  const add = vi.fn();
  const tracker = new WriteTracker({ add, view: viewAfter }, new EntryTracker({ readEntries: vi.fn() }));
  const write = tracker.begin({ command: 'set', key: 'a', keyCount: 1 });
  const event = { type: 'writeAccepted', traceId: 1, leaderId: 1, index: 121, term: 4 } as const;
  tracker.takeEvents([{ nodeId: 1, sequence: 1, at: 1, event: { ...event, voters: [1, 2, 3] } }]);
  write.fail('failed', 'UNAVAILABLE');
  expect(add.mock.lastCall?.[0].write).toMatchObject({
    attempts: [{ type: 'accepted' }],
    outcome: { type: 'failed' },
  });
});
