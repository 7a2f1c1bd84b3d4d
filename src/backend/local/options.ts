import { Random } from '../../../engine/platform/random.ts';
import type { SandboxKind } from '../../../engine/protocol/control/stepping.ts';
import type { OpenMemberSource } from '../../cluster/attach/member-source.ts';
import type { AppInfo } from '../../shared/contract.ts';
import type { GoalChecker } from '../lessons/goal-result.ts';
import type { TapeLimits } from '../recorder/recording-ring.ts';

/** The options that do not depend on where the nodes run. */
export interface PanelHostOptions {
  checkGoals?: GoalChecker;
  /** Runs sandbox nodes, which are always in memory and in step mode. */
  sandbox?: SandboxKind | undefined;
  /** Reads the members that were started elsewhere. Absent in memory, where no other program can join. */
  openMemberSource?: OpenMemberSource;
  /** Prints a note about the launch, such as a moved port, in the terminal. */
  printNote?: (text: string) => void;
  host: AppInfo['host'];
  version: string;
  /** `Electron 45.4.1`, `Node.js 20.20.0` */
  runtime: string;
  /** Set for a temporary cluster that is shown in place of the user's. It does not start the demo load. */
  isStandIn?: true;
  isAutoplay?: true;
  /** Set if the nodes' timers must start every first election, as they do in a stand-in. */
  keepsFirstTimeout?: true;
  /** Set if a new cluster must stay empty. The user can still switch the demo load on. */
  startsIdle?: true;
  /** Skips the search for keys that an earlier launch has left, because the cluster is new. */
  startsEmpty?: boolean;
  isSearchDisabled?: boolean;
  /** Settings of every node, which replace the app's. */
  nodeSettings?: object | undefined;
  /** Decides what faults hit and which keys a load uses; absent: chance. */
  seed?: number;
  /** How far the tape reaches back. */
  history?: Pick<TapeLimits, 'durationMs' | 'bytes'>;
}

/** Returns the random number generator of one part. */
export function randomOf({ seed }: PanelHostOptions, part: string): () => number {
  return seed === undefined ? Math.random : new Random(seed).fork(part).next;
}
