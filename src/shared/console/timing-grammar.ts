// Parses the `timing` command. The backend validates the combination, because it depends on the current settings.
import { type ElectionTiming, TIMING_PRESETS } from '../../../engine/protocol/control/election-timing.ts';
import { checkCount, splitOptions, wrongArguments } from './arguments.ts';
import type { ConsoleCommand } from './command.ts';
import type { CommandHelp } from './command-help.ts';
import type { Word } from './line.ts';
import { TIMING_OPTIONS } from './timing-options.ts';

export function parseTiming(help: CommandHelp, words: readonly Word[]): ConsoleCommand {
  if (words.length === 0) return { type: 'timingShow' };
  const { plain, options } = splitOptions(help, words, TIMING_OPTIONS);
  const preset = TIMING_PRESETS.find(({ name }) => name === plain[0]?.text.toLowerCase());
  if (plain[0] && !preset) wrongArguments(help, `Unknown preset "${plain[0].text}".`);
  checkCount(help, plain, 0, 1);
  const settings: Partial<ElectionTiming> = { ...preset?.timing };
  if (options.election) settings.electionTimeoutMs = options.election;
  if (options.heartbeat) settings.heartbeatIntervalMs = options.heartbeat;
  if (options.preVote) settings.preVote = options.preVote === 'on';
  if (options.fastDetection) settings.fastDetection = options.fastDetection === 'on';
  return { type: 'timing', settings, pace: options.pace };
}
