// The commands of add-ons. src/shared/subcommands.ts gives each its place in the help.
import type { CommandLoader } from './client-loaders.ts';

export const ADDON_LOADERS: readonly CommandLoader[] = [
  [['bench'], async () => (await import('../addons/benchmarks/cli/bench-command.ts')).addBench],
  [['lab'], async () => (await import('../addons/lab/cli/lab-command.ts')).addLab],
];
