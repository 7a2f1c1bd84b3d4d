// The small parts of a node: time, latencies, lag, configuration.
import { describe, expect, test } from 'vitest';
import { withinOpenFiles } from '../../../engine/node/process/open-files.ts';
import { FOREGROUND_CLOCK, PROCESS_CLOCK } from '../../../engine/node/process/process-clock.ts';
import { addressParts } from '../../../engine/protocol/control/member-address.ts';
import {
  ConfigError,
  type NodeConfig,
  parseNodeConfig,
} from '../../../engine/protocol/control/node-config.ts';
import { checkOptions } from '../../../engine/raft/options.ts';
import type { CoreStatus } from '../../../engine/raft/status.ts';
import { FollowerLag } from '../../../engine/replica/driver/follower-lag.ts';
import { createLeaseClock } from '../../../engine/replica/driver/lease-clock.ts';
import { raftOptionsOf, tickIntervalMsOf } from '../../../engine/replica/driver/raft-options.ts';
import { inTime } from '../../../engine/replica/runtime/with-timeout.ts';
import { LatencyWindow } from '../../../engine/server/requests/latency-window.ts';
import { SingleNode } from '../raft/single-node.ts';
import { RecordingLog } from './peers/peer-fixture.ts';

test('a node takes no more clients than the system lets it open files', () => {
  const config = { limits: { connectionsMax: 5000 } } as NodeConfig;
  const log = new RecordingLog();
  expect(withinOpenFiles(config, log, 1024).limits.connectionsMax).toBe(768);
  expect(log.lines.join()).toContain('ulimit -n');
  for (const filesMax of [null, 100_000]) expect(withinOpenFiles(config, log, filesMax)).toBe(config);
});

describe('the clock of leases', () => {
  const clocks = { monotonicMs: 1000, wallMs: 5000 };
  const pass = (ms: number): void => {
    clocks.monotonicMs += ms;
    clocks.wallMs += ms;
  };

  test('[R5] goes on while the machine sleeps, and never back', () => {
    const now = createLeaseClock({
      monotonic: () => clocks.monotonicMs,
      wall: () => Math.floor(clocks.wallMs),
    });
    const start = now();
    for (let turn = 0; turn < 1000; turn++) {
      pass(0.3);
      now();
    }
    expect(now() - start).toBeCloseTo(300);
    // Asleep: only the wall clock is set right afterwards.
    clocks.wallMs += 60_000;
    expect(now() - start).toBeGreaterThanOrEqual(60_299);
    const before = now();
    clocks.wallMs -= 3_600_000;
    pass(10);
    expect(now() - before).toBeCloseTo(10);
    // A second sleep counts, wherever the wall clock stood before.
    clocks.wallMs += 60_000;
    expect(now() - before).toBeGreaterThanOrEqual(60_009);
  });
});

describe('the latency window', () => {
  test('gives percentiles of the last whole second, to 4 %', () => {
    const window = new LatencyWindow();
    expect(window.read(1000)).toEqual({ p50Ms: 0, p99Ms: 0 });
    for (let sample = 1; sample <= 1000; sample++) window.record(sample / 10);
    expect(window.read(1500)).toEqual({ p50Ms: 0, p99Ms: 0 });
    const { p50Ms, p99Ms } = window.read(2000);
    expect(p50Ms / 50).toBeGreaterThan(0.96);
    expect(p50Ms / 50).toBeLessThan(1.04);
    expect(p99Ms / 99).toBeGreaterThan(0.96);
    expect(p99Ms / 99).toBeLessThan(1.04);
    expect(window.read(3000)).toEqual({ p50Ms: 0, p99Ms: 0 });
  });

  test('the recent median includes the current window, and omits samples older than two seconds', () => {
    const window = new LatencyWindow();
    for (let sample = 0; sample < 100; sample++) window.record(50);
    window.read(1000);
    expect(window.recentMedianMs() / 50).toBeCloseTo(1, 1);
    window.record(5);
    window.read(2000);
    expect(window.recentMedianMs() / 5).toBeCloseTo(1, 1);
    for (let sample = 0; sample < 3; sample++) window.record(20);
    expect(window.recentMedianMs() / 20).toBeCloseTo(1, 1);
  });

  test('takes any number, from nothing to an hour', () => {
    const window = new LatencyWindow();
    for (const sample of [0, -1, 1e-9, 3_600_000, Number.POSITIVE_INFINITY, Number.NaN])
      window.record(sample);
    const { p50Ms, p99Ms } = window.read(1000);
    expect(p50Ms).toBeLessThan(p99Ms);
    expect(p99Ms).toBeGreaterThan(60_000);
  });
});

describe('the lag of followers', () => {
  const leader = new SingleNode();
  leader.becomeLeader();
  const base = leader.raft.status();
  const picture = (lastIndex: number, matches: readonly number[]): CoreStatus => {
    const [progress] = base.progress;
    if (progress === undefined) throw new Error('a leader has followers');
    return {
      ...base,
      lastIndex,
      progress: matches.map((matchIndex, at) => ({ ...progress, id: 2 + at, matchIndex })),
    };
  };

  test('is counted from when the leader passed the first index that is missing', () => {
    const lag = new FollowerLag();
    lag.observe(picture(10, [10, 10]), 1000);
    lag.observe(picture(20, [20, 10]), 1100);
    lag.observe(picture(30, [30, 10]), 1200);
    expect(lag.lagMs({ id: 2, matchIndex: 30 }, 30, 1500)).toBe(0);
    expect(lag.lagMs({ id: 3, matchIndex: 10 }, 30, 1500)).toBe(400);
    expect(lag.lagMs({ id: 3, matchIndex: 25 }, 30, 1500)).toBe(300);
  });

  test('keeps a bounded memory of a follower that is down', () => {
    const lag = new FollowerLag();
    for (let at = 0; at < 20_000; at++) lag.observe(picture(at + 1, [at + 1, 0]), at);
    // "At least": the beginning is forgotten.
    expect(lag.lagMs({ id: 3, matchIndex: 0 }, 20_000, 20_000)).toBe(6000);
  });

  test('a node that no longer leads knows of none', () => {
    const lag = new FollowerLag();
    lag.observe(picture(10, [0]), 1000);
    lag.observe({ ...picture(10, [0]), role: 'follower' }, 1100);
    expect(lag.lagMs({ id: 2, matchIndex: 0 }, 10, 1200)).toBe(0);
  });
});

describe('the configuration', () => {
  const member = { id: 1, peer: '127.0.0.1:7001', client: '127.0.0.1:7101' };
  const good = {
    clusterId: 'c',
    nodeId: 1,
    dataDir: '/tmp/x',
    client: { port: 7101 },
    peer: { port: 7001 },
    peers: [member],
  };

  test('is completed with defaults', () => {
    const config = parseNodeConfig(good);
    expect(config).toMatchObject({
      electionTimeoutMs: [150, 300],
      heartbeatIntervalMs: 50,
      requestTimeoutMs: 5000,
    });
    expect(config.client.host).toBe('127.0.0.1');
  });

  test.each([
    ['clusterId', { clusterId: '' }],
    ['nodeId', { nodeId: 0 }],
    ['nodeId', { nodeId: 1.5 }],
    ['dataDir', { dataDir: undefined }],
    ['client.port', { client: { port: 65_536 } }],
    ['peers.0.peer', { peers: [{ ...member, peer: '127.0.0.1' }] }],
    ['peers.0.client', { peers: [{ ...member, client: '127.0.0.1:65536' }] }],
    ['peers', { peers: [{ ...member, id: 2 }] }],
    ['peers', { peers: [member, member] }],
    ['electionTimeoutMs', { electionTimeoutMs: [300, 300] }],
    ['heartbeatIntervalMs', { heartbeatIntervalMs: 100 }],
    ['limits.valueBytesMax', { limits: { valueBytesMax: 0 } }],
    ['ASCII', { peers: [{ id: 1, client: 'büro.lan:1', peer: 'h:2' }] }],
    ['300', { peers: [{ id: 1, client: 'h:1', peer: `${'h'.repeat(299)}:2` }] }],
    ['unheardOf', { unheardOf: 1 }],
  ])('names %s when it is wrong: %j', (field, wrong) => {
    const parse = () => parseNodeConfig({ ...good, ...wrong });
    expect(parse).toThrow(ConfigError);
    expect(parse).toThrow(field);
  });

  test('[2001:db8::1]:7001 and host names come apart', () => {
    expect(addressParts('[2001:db8::1]:7001')).toEqual({ host: '2001:db8::1', port: 7001 });
    expect(addressParts('node-1.example:7001')).toEqual({ host: 'node-1.example', port: 7001 });
  });

  test('every timing that is accepted makes a core', () => {
    for (const [min, max, heartbeat] of [
      [20, 21, 5],
      [20, 21, 10],
      [150, 300, 50],
      [60_000, 120_000, 10_000],
    ]) {
      const config = parseNodeConfig({
        ...good,
        electionTimeoutMs: [min, max],
        heartbeatIntervalMs: heartbeat,
      });
      expect(tickIntervalMsOf(config)).toBeGreaterThanOrEqual(1);
      checkOptions(raftOptionsOf(config, PROCESS_CLOCK));
    }
  });
});

describe('waiting in time', () => {
  test('for what ends, for what does not, for what fails', async () => {
    expect(await inTime(Promise.resolve(), 1000, FOREGROUND_CLOCK)).toBe(true);
    expect(await inTime(new Promise(() => {}), 5, FOREGROUND_CLOCK)).toBe(false);
    await expect(inTime(Promise.reject(new Error('no')), 1000, FOREGROUND_CLOCK)).rejects.toThrow('no');
  });
});
