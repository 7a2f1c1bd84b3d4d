// The options and the help of the `timing` command.
import { TIMING_PRESETS } from '../../../engine/protocol/control/election-timing.ts';
import { PACE_MAX } from '../../../engine/protocol/control/pace.ts';
import type { CommandHelp } from './command-help.ts';
import { parseDuration } from './durations.ts';
import { oneOf, optionArguments, whole } from './options.ts';

function readMs(text: string, defaultUnit = 'ms'): number | null {
  return parseDuration(/\d$/.test(text) ? `${text}${defaultUnit}` : text);
}

/** In `1-2s`, the unit applies to both bounds. */
function readRange(text: string): [number, number] | null {
  const unit = /[a-z]{1,12}$/.exec(text)?.[0];
  const [min, max, extra] = text.split(/[-–]/, 3).map((bound) => readMs(bound, unit));
  return min && max && extra === undefined ? [min, max] : null;
}

export const TIMING_OPTIONS = {
  election: {
    takes: 'min-max',
    expects: 'a range in milliseconds, such as 150-300',
    about: 'range of the election timeout',
    read: readRange,
  },
  heartbeat: {
    takes: 'ms',
    expects: 'a positive number of milliseconds, such as 50',
    about: 'heartbeat interval',
    read: readMs,
  },
  preVote: oneOf(['on', 'off'], 'run a pre-vote round before each election'),
  fastDetection: oneOf(['on', 'off'], "campaign as soon as the leader's connection closes"),
  pace: whole('factor', 'slowdown factor', { min: 1, max: PACE_MAX }),
};

const PRESET_NAMES = TIMING_PRESETS.map(({ name }) => name);

export const TIMING_HELP: CommandHelp = {
  name: 'timing',
  aliases: [],
  group: 'cluster',
  arguments: [
    { name: PRESET_NAMES.join('|'), kind: 'choice', choices: PRESET_NAMES, optional: true },
    ...optionArguments(TIMING_OPTIONS),
  ],
  summary:
    'Show the election settings, or change them with a preset or options. A change restarts all nodes.',
  examples: ['timing paper', 'timing --election 300-600 --pre-vote off', 'timing default', 'timing'],
};
