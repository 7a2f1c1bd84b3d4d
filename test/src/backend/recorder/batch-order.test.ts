import { expect, it } from 'vitest';
import { Recorder } from '../../../../src/backend/recorder/recorder.ts';

it('sends batches to a window in order when a subscriber causes another batch', () => {
  const recorder = new Recorder({ clusterId: 'c', processes: [], now: () => 1 });
  const sequences: number[] = [];
  recorder.subscribeWindow(({ sequence }) => sequences.push(sequence));
  recorder.subscribe(({ sequence }) => {
    if (sequence === 1) recorder.notice('second', null);
    recorder.view();
  });
  recorder.notice('first', null);
  recorder.close();
  expect(sequences).toEqual([1, 2]);
});
