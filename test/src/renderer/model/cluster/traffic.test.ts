// @vitest-environment node
// Rates from counters: real ones, of one process only, and silence when nothing moves.
import { expect, test } from 'vitest';
import {
  dropsOf,
  type LaneTraffic,
  laneTraffic,
  SILENT,
} from '../../../../../src/renderer/model/cluster/traffic.ts';
import { linkOf, START, statusOf } from '../../sample-view.ts';

const said = (uptimeMs: number, entriesSent: number, extra: { pid?: number; heartbeats?: number } = {}) =>
  statusOf(1, {
    uptimeMs,
    ...(extra.pid === undefined ? {} : { pid: extra.pid }),
    links: [linkOf(2, { entriesSent, sent: { Heartbeat: extra.heartbeats ?? 0 } })],
  });

test('a steady counter becomes its rate', () => {
  let rates = new Map<number, LaneTraffic>();
  for (let step = 1; step <= 50; step++) {
    rates = laneTraffic(
      rates,
      said(START + (step - 1) * 100, (step - 1) * 40),
      said(START + step * 100, step * 40),
    );
  }
  expect(rates.get(2)?.entriesPerSecond).toBeCloseTo(400);
});

test('after the traffic stops, the lane falls silent and does not fade for ever', () => {
  let rates = laneTraffic(new Map(), said(START, 0), said(START + 100, 100));
  for (let step = 1; step <= 100; step++) {
    rates = laneTraffic(rates, said(START + step * 100, 100), said(START + (step + 1) * 100, 100));
  }
  expect(rates.get(2)?.entriesPerSecond).toBe(0);
});

test('a lane of a slowed cluster does not fall silent between two heartbeats', () => {
  const statusAt = (ms: number) => said(START + ms, 0, { heartbeats: Math.ceil(ms / 2500) });
  let rates = new Map<number, LaneTraffic>();
  for (let ms = 0; ms < 60_000; ms += 100) {
    rates = laneTraffic(rates, statusAt(ms), statusAt(ms + 100), { pace: 50 });
    expect(rates.get(2)?.heartbeatsPerSecond).toBeGreaterThan(0);
  }
});

test('a new process counts from zero: no rate is made of two processes', () => {
  const rates = laneTraffic(new Map(), said(START, 9000), said(START + 100, 10, { pid: 77 }));
  expect(rates.get(2)?.entriesPerSecond).toBe(0);
});

test('heartbeats are counted apart from entries', () => {
  const rates = laneTraffic(new Map(), said(START, 0), said(START + 100, 0, { heartbeats: 2 }));
  expect(rates.get(2)).toMatchObject({ entriesPerSecond: 0, heartbeatsPerSecond: 20 });
});

test('a drop counts in the direction of its message, until a second passes without one', () => {
  const at = (uptimeMs: number, counts: Parameters<typeof linkOf>[1]) =>
    statusOf(1, { uptimeMs, links: [linkOf(2, counts)] });
  const counts = { sent: { Heartbeat: 75 }, dropped: 35, droppedInbound: 10 };
  const rates = laneTraffic(new Map(), at(0, {}), at(1000, counts));
  const lane = rates.get(2) ?? SILENT;
  expect(dropsOf(lane, SILENT)).toEqual({ perSecond: 25, share: 0.25 });
  expect(dropsOf({ ...SILENT, messagesPerSecond: 20 }, lane)).toEqual({ perSecond: 10, share: 0.5 });
  const later = laneTraffic(rates, at(1000, counts), at(2000, counts)).get(2) ?? SILENT;
  expect(dropsOf(later, later)).toEqual({ perSecond: 0, share: 0 });
});
