// The order and timing with which the window plays the views of step mode.
import { afterEach, expect, test, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { HeldMessage, StepView } from '../../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import { ARRIVE_MS, DEPART_MS, FRAMES_MAX, FrameQueue } from '../../../../src/renderer/store/frame-queue.ts';
import type { MotionState } from '../../../../src/renderer/store/motion-store.ts';
import { viewAfter } from '../sample-view.ts';

const BASE = viewAfter();

function message(id: number): HeldMessage {
  return { id, from: 1, to: 2, type: 'Heartbeat', term: 1, fields: {} };
}

function frame(ids: number[], more: Partial<StepView> = {}): ClusterView {
  return {
    ...BASE,
    step: { held: ids.map(message), outcomes: [], pending: [], rules: null, violations: [], ...more },
  };
}

function open(first: ClusterView, speed = 1) {
  vi.useFakeTimers();
  const motion = createStore<MotionState>(() => ({ speed, isPlaying: false, phase: null }));
  const shown: ClusterView[] = [];
  const queue = new FrameQueue({
    motion,
    show: (view) => shown.push(view),
    setTimer: (callback, delayMs) => {
      const timer = setTimeout(callback, delayMs);
      return () => clearTimeout(timer);
    },
  });
  queue.push(first);
  return { queue, motion, shown, moving: () => Object.fromEntries(motion.getState().phase?.messages ?? []) };
}

afterEach(() => void vi.useRealTimers());

test('a frame is shown when its messages have arrived, and then its new messages leave', () => {
  const { queue, motion, shown, moving } = open(frame([1, 2, 3]), 2);
  const outcome = { nodeId: 2, text: '', rule: null };
  const next = frame([4], {
    outcomes: [
      { ...outcome, message: message(1) },
      { ...outcome, message: message(2), effect: { kind: 'lost' } },
    ],
  });
  queue.push(next);
  expect(moving()).toEqual({ 1: 'delivered', 2: 'lost', 3: 'dropped' });
  vi.advanceTimersByTime(ARRIVE_MS / 2 - 1);
  expect(shown).toHaveLength(1);
  vi.advanceTimersByTime(1);
  expect(shown.at(-1)).toBe(next);
  expect(moving()).toEqual({ 4: 'sent' });
  vi.advanceTimersByTime(DEPART_MS / 2);
  expect(motion.getState().isPlaying).toBe(false);
  expect(vi.getTimerCount()).toBe(0);
});

test('frames play in order, and the reports in the middle of a round are not shown', () => {
  const frames = [frame([1], { isMoving: true }), frame([2], { isMoving: true }), frame([])];
  const { queue, shown } = open(frames[0]);
  queue.push({ ...frames[0], sequence: 99 });
  for (const each of frames.slice(1)) queue.push(each);
  vi.runAllTimers();
  expect(shown).toEqual(frames);
});

test.each(['skip', 'jump'])('a %s shows the last view and discards the others', (way) => {
  const { queue, motion, shown } = open(frame([1]));
  const last = frame([3]);
  for (const each of [frame([2]), last]) queue.push(each);
  if (way === 'skip') motion.setState({ isPlaying: false });
  else queue.jump(last);
  expect(shown.slice(1)).toEqual([last]);
  expect(motion.getState()).toMatchObject({ isPlaying: false, phase: null });
  expect(vi.getTimerCount()).toBe(0);
});

test('gathered deliveries move together and keep their outcomes, but a reply waits for its request', async () => {
  const after = (count: number, held: number[]) =>
    frame(held, {
      outcomes: [{ nodeId: 2, text: '', rule: null, message: message(count) }],
      ...(count === 3 && { hasNewViolation: true }),
      moves: { count, canUndo: true, canRedo: false, timeMs: 0, timers: [], due: null },
    });
  const { queue, shown, moving } = open(after(0, [1, 2]));
  await queue.gather(async () => {
    for (const each of [after(1, [2, 3]), after(2, [3, 4]), after(3, [4]), after(4, [])]) queue.push(each);
  });
  expect(moving()).toEqual({ 1: 'delivered', 2: 'delivered' });
  vi.advanceTimersByTime(ARRIVE_MS + DEPART_MS);
  expect(moving()).toEqual({ 3: 'delivered', 4: 'delivered' });
  vi.runAllTimers();
  expect(shown.at(-1)?.step?.outcomes.map((outcome) => outcome.message?.id)).toEqual([3, 4]);
  expect(shown.at(-1)?.step?.hasNewViolation).toBe(true);
});

test('the picture is never more than FRAMES_MAX frames behind', () => {
  const { queue, shown } = open(frame([0]));
  for (let id = 1; id <= FRAMES_MAX + 10; id++) queue.push(frame([id]));
  expect(shown.at(-1)?.step?.held).toEqual([message(10)]);
});
