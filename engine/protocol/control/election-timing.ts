// The election settings that a user can change for a whole cluster: their presets, limits and descriptions.

/** All durations are multiplied by the slowdown factor. */
export interface ElectionTiming {
  /** The range [min, max) of the randomized timeout. */
  electionTimeoutMs: readonly [min: number, max: number];
  heartbeatIntervalMs: number;
  preVote: boolean;
  /**
   * Followers use the state of the leader's connection: they campaign as soon as it closes, and add a grace period to the
   * timeout while it is open. Otherwise, only the election timeout detects a failure. [E2] [E9]
   */
  fastDetection: boolean;
}

/** The inclusive bounds that a node's configuration accepts. */
export const TIMING_BOUNDS_MS = {
  electionMin: [20, 60_000],
  electionMax: [21, 120_000],
  heartbeat: [5, 10_000],
} as const;

/** The default of `leaderPatienceMs`. */
export const GRACE_PERIOD_MS = 850;

export const DEFAULT_TIMING: ElectionTiming = {
  electionTimeoutMs: [150, 300],
  heartbeatIntervalMs: 50,
  preVote: true,
  fastDetection: true,
};

interface TimingPreset {
  /** The argument of the `timing` command. */
  name: string;
  label: string;
  description: string;
  timing: ElectionTiming;
}

export const TIMING_PRESETS: readonly TimingPreset[] = [
  {
    name: 'default',
    label: 'Default',
    description: 'A killed leader is replaced without waiting for a timeout.',
    timing: DEFAULT_TIMING,
  },
  {
    name: 'paper',
    label: 'Raft paper',
    description: 'The timeouts of §9.3 of the paper, which has no pre-vote.',
    timing: { electionTimeoutMs: [150, 300], heartbeatIntervalMs: 75, preVote: false, fastDetection: false },
  },
  {
    name: 'etcd',
    label: 'etcd',
    description: 'The defaults of etcd 3.5, applied to Quorumlab nodes.',
    timing: {
      electionTimeoutMs: [1000, 2000],
      heartbeatIntervalMs: 100,
      preVote: true,
      fastDetection: false,
    },
  },
  {
    name: 'split-vote',
    label: 'Split vote',
    description: 'Followers often time out together. Kill the leader a few times.',
    timing: { electionTimeoutMs: [150, 170], heartbeatIntervalMs: 75, preVote: false, fastDetection: false },
  },
];

export function isSameTiming(a: ElectionTiming, b: ElectionTiming): boolean {
  return (
    a.electionTimeoutMs.every((ms, position) => ms === b.electionTimeoutMs[position]) &&
    a.heartbeatIntervalMs === b.heartbeatIntervalMs &&
    a.preVote === b.preVote &&
    a.fastDetection === b.fastDetection
  );
}

export function presetOf(timing: ElectionTiming): TimingPreset | undefined {
  return TIMING_PRESETS.find((preset) => isSameTiming(preset.timing, timing));
}

/** Returns why nodes cannot start with this timing at the slowdown factor `pace`, or null if they can. */
export function timingError(timing: ElectionTiming, pace: number): string | null {
  const {
    electionTimeoutMs: [min, max],
    heartbeatIntervalMs: heartbeat,
  } = timing;
  const durations = [
    ['minimum election timeout', min, TIMING_BOUNDS_MS.electionMin],
    ['maximum election timeout', max, TIMING_BOUNDS_MS.electionMax],
    ['heartbeat interval', heartbeat, TIMING_BOUNDS_MS.heartbeat],
  ] as const;
  for (const [name, ms, [lowest, highest]] of durations) {
    if (!Number.isInteger(ms) || ms < lowest || ms > highest)
      return `The ${name} must be an integer from ${lowest} to ${highest} ms${Number.isNaN(ms) ? '' : `, not ${ms}`}.`;
    if (ms * pace > highest)
      return `Slowed ${pace} times, the ${name} of ${ms} ms exceeds the limit of ${highest} ms. Use at most ${Math.floor(highest / pace)} ms, or run in real time.`;
  }
  if (max <= min)
    return `The maximum election timeout (${max} ms) must exceed the minimum (${min} ms). For a fixed timeout, use ${min}-${min + 1}.`;
  if (heartbeat * 2 > min)
    return `The heartbeat interval (${heartbeat} ms) must be at most half of the minimum election timeout (${min} ms). Lower it to ${Math.floor(min / 2)} ms, or raise the timeout to ${heartbeat * 2} ms.`;
  return null;
}

/** Returns the likely drawback of a valid timing, or null. */
export function timingWarning(
  { electionTimeoutMs: [min, max], preVote, fastDetection }: ElectionTiming,
  pace: number,
): string | null {
  // A slowed cluster also delays its messages, so candidates need a larger lead.
  const spreadMsMin = pace === 1 ? 20 : 40;
  if (!preVote && max - min < spreadMsMin)
    return 'With so little randomness, split votes can repeat for a long time.';
  if (!fastDetection && min < 100)
    return 'With so short a timeout, a busy machine can depose a healthy leader.';
  return min >= 5000 ? 'With so long a timeout, requests can time out before a leader is elected.' : null;
}

export function describeTiming(timing: ElectionTiming): string {
  return [
    `election timeout ${timing.electionTimeoutMs.join('–')} ms`,
    `heartbeat ${timing.heartbeatIntervalMs} ms`,
    `pre-vote ${timing.preVote ? 'on' : 'off'}`,
    `fast failover ${timing.fastDetection ? 'on' : 'off'}`,
  ].join(', ');
}
