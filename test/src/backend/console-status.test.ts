import { expect, test } from 'vitest';
import { statusLines } from '../../../src/backend/console/console-status.ts';
import { statusItem, viewAfter } from '../renderer/sample-view.ts';

test('status lists the alarms of each node', () => {
  const view = viewAfter(statusItem(2, { alarms: ['noSpace', 'noQuorum'] }));
  const alarms = statusLines(view).map(({ text }) => /alarms: (.*)/.exec(text)?.[1]);
  expect(alarms).toEqual([undefined, undefined, 'noSpace, noQuorum', undefined]);
});
