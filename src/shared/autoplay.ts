// The state of autoplay, which the backend runs and the window shows.

/** Autoplay resumes after this time without input. */
export const IDLE_MS = 30_000;

/** The tally covers all writes of a cluster, so a result reads back up to this many from before its fault. */
export const READ_BACK_WRITES_MAX = 100_000;

export const NOT_IN_AUTOPLAY = 'This action is not available during autoplay.';

/** The totals of all clusters since autoplay started, including a visitor's actions. */
export interface AutoplayTally {
  faults: number;
  leadersKilled: number;
  acknowledged: number;
  lost: number;
  /** The number of acknowledged writes that were not read back after their cluster's last fault. */
  unverified: number;
}

export interface AutoplayState {
  /** The time until autoplay resumes, or null while it plays. */
  resumesInMs: number | null;
  /** Whether a visitor has used the cluster, so that the lesson's texts may no longer hold. */
  isChanged: boolean;
  /** The number of completed passes through the lessons. */
  loops: number;
  /** The number of steps that failed although no visitor had changed the cluster. */
  failedSteps: number;
  tally: AutoplayTally;
}

/** Returns the lessons of `#autoplay` or `#autoplay=NAME,NAME`, or null for any other fragment. */
export function autoplayFragment(fragment: string): string[] | null {
  const match = /^#?autoplay(?:=(.*))?$/.exec(fragment);
  return match === null ? null : (match[1] ?? '').split(',').filter((name) => name !== '');
}
