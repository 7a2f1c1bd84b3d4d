// How an add-on that has its own backend describes its cluster to the window.
import type { EngineProfile } from '../../engine/protocol/control/engine-profile.ts';
import type { ConsoleCommand } from './console/command.ts';

export interface AddonCluster {
  profile: EngineProfile;
  /** The console commands that the cluster accepts. */
  commands: readonly ConsoleCommand['type'][];
  /** The reasons for rejecting the others, where the profile lacks no capability that the command needs. */
  refusals: Partial<Record<ConsoleCommand['type'], string>> & { default: string };
  /** The lines that an empty console suggests. */
  examples: readonly string[];
  /** The command that each node runs, for display. No call accepts a command. */
  nodeCommand: string;
  /** The cluster's only workload, of which the user sets the rate. */
  load: { hint: string; description: string; ratePerSecond: number; ratePerSecondMax: number };
}
