// The commands that show or change the cluster as a whole.

import { type ElectionTiming, TIMING_PRESETS } from '../../../../engine/protocol/control/election-timing.ts';
import { PACE_MAX } from '../../../../engine/protocol/control/pace.ts';
import { nextNodeId } from '../../../analysis/model/membership.ts';
import { checkCount, nodeOf, splitOptions, targetOf, wrongArguments } from '../arguments.ts';
import { optionalWord, TARGET } from '../command-help.ts';
import { parseDuration } from '../durations.ts';
import type { Word } from '../line.ts';
import { oneOf, optionArguments, whole } from '../options.ts';
import { type CommandDefinition, defineCommand, defineVariant, lineOf } from './definition.ts';
import { LOAD } from './load.ts';
import { QUERY } from './traits.ts';

/** A prefix of key commands, which grammar.ts parses with them. */
const AT: CommandDefinition<never> = {
  help: {
    name: 'at',
    aliases: [],
    arguments: [TARGET, { name: 'key command', kind: 'text', repeated: true }],
    summary:
      'Send a key command to one node only, for example to see how a partitioned node replies. With get --stale, the node reads its own copy.',
    examples: ['at n3 get greeting', 'at follower set greeting hello', 'at n3 get greeting --stale'],
  },
  variants: [],
};

const MEMBER_VERBS = ['list', 'add', 'promote', 'remove', 'replace'];
const MEMBER_CHANGE = {
  readsReports: true,
  isMove: true,
  moveKind: 'member',
  needs: 'members',
  needsTime: 'A membership change',
} as const;

const MEMBER = defineCommand('memberList', {
  traits: QUERY,
  variants: [
    defineVariant('memberAdd', {
      // A null `nodeId` means the lowest that was never used.
      schema: ({ nodeId }) => ({ nodeId: nodeId.nullable() }),
      traits: MEMBER_CHANGE,
      print: ({ nodeId }, _, nodeIds) => `member add n${nodeId ?? nextNodeId(nodeIds)}`,
    }),
    defineVariant('memberPromote', {
      schema: ({ nodeId }) => ({ nodeId }),
      traits: MEMBER_CHANGE,
      print: ({ nodeId }) => `member promote n${nodeId}`,
    }),
    defineVariant('memberRemove', {
      schema: ({ target, oneOf }) => ({ target, folder: oneOf(['setAside', 'delete']) }),
      traits: MEMBER_CHANGE,
      print: ({ target, folder }, name) =>
        lineOf('member remove', name(target), folder === 'delete' && '--delete'),
    }),
    defineVariant('memberReplace', {
      // The learner `by` replaces the voter `target`.
      schema: ({ target, nodeId }) => ({ target, by: nodeId }),
      traits: {
        ...MEMBER_CHANGE,
        needsSandbox:
          '"member replace" works only in a sandbox. Here, run "member add" and then "member remove".',
      },
      print: ({ target, by }, name) => `member replace ${name(target)} n${by}`,
    }),
  ],
  name: 'member',
  aliases: ['members'],
  arguments: [
    { name: MEMBER_VERBS.join('|'), kind: 'choice', choices: MEMBER_VERBS },
    { ...TARGET, optional: true },
    optionalWord('--delete'),
  ],
  summary:
    'List, add, promote or remove members. A new member joins as a learner and then becomes a voter. With --delete, remove also deletes the data directory. In a sandbox, a new member remains a learner, and replace exchanges a voter for a learner.',
  examples: [
    'member list',
    'member add',
    'member add n5',
    'member promote n4',
    'member remove n2',
    'member replace n1 n4',
  ],
  isFreeForm: true,
  parse(help, words) {
    const isDelete = (word: Word) => word.text.toLowerCase() === '--delete';
    const [verb, node, ...rest] = words.filter((word) => !isDelete(word));
    const name = verb?.text.toLowerCase() ?? 'list';
    if (rest.length > 0 && name !== 'replace') wrongArguments(help, 'Specify only one node.');
    if (words.some(isDelete) && name !== 'remove')
      wrongArguments(help, '--delete is valid only with member remove.');
    switch (name) {
      case 'list':
        if (node !== undefined) wrongArguments(help, 'member list takes no arguments.');
        return { type: 'memberList' };
      case 'add':
        return { type: 'memberAdd', nodeId: node === undefined ? null : nodeOf(help, node.text) };
      case 'promote':
        if (node === undefined) wrongArguments(help, 'Specify the learner to promote.');
        return { type: 'memberPromote', nodeId: nodeOf(help, node?.text ?? '') };
      case 'remove': {
        if (node === undefined) wrongArguments(help, 'Specify the node to remove.');
        const folder = words.some(isDelete) ? 'delete' : 'setAside';
        return { type: 'memberRemove', target: targetOf(help, node?.text), folder };
      }
      case 'replace':
        if (rest.length !== 1)
          wrongArguments(help, 'Specify the voter, and then the learner that replaces it.');
        return {
          type: 'memberReplace',
          target: targetOf(help, node?.text),
          by: nodeOf(help, rest[0]?.text ?? ''),
        };
      default:
        return wrongArguments(
          help,
          `Unknown subcommand "${verb?.text}": expected list, add, promote, remove or replace.`,
        );
    }
  },
});

function readMs(text: string, defaultUnit = 'ms'): number | null {
  return parseDuration(/\d$/.test(text) ? `${text}${defaultUnit}` : text);
}

/** In `1-2s`, the unit applies to both bounds. */
function readRange(text: string): [number, number] | null {
  const unit = /[a-z]{1,12}$/.exec(text)?.[0];
  const [min, max, extra] = text.split(/[-–]/, 3).map((bound) => readMs(bound, unit));
  return min && max && extra === undefined ? [min, max] : null;
}

const TIMING_OPTIONS = {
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

const PACE = defineCommand('pace', {
  schema: ({ positive }) => ({ factor: positive.max(PACE_MAX) }),
  traits: { needsTime: 'Changing the speed', isLockedInAutoplay: true },
  arguments: [{ name: 'factor', kind: 'choice', choices: ['1', '5', '20', '50'] }],
  summary: 'Slow down timers and messages between nodes by a factor; 1 is normal speed. All nodes restart.',
  examples: ['pace 20', 'pace 1'],
  parse(help, [word]) {
    const factor = Number(word?.text);
    if (!Number.isInteger(factor) || factor < 1 || factor > PACE_MAX)
      wrongArguments(help, `The slowdown factor must be an integer from 1 to ${PACE_MAX}.`);
    return { type: 'pace', factor };
  },
  print: ({ factor }) => `pace ${factor}`,
});

/** The backend validates the combination of settings, because it depends on the current ones. */
const TIMING = defineCommand('timing', {
  // Omitted settings keep their values.
  schema: ({ object, tuple, positive, boolean }) => ({
    settings: object({
      electionTimeoutMs: tuple([positive, positive]).readonly().exactOptional(),
      heartbeatIntervalMs: positive.exactOptional(),
      preVote: boolean().exactOptional(),
      fastDetection: boolean().exactOptional(),
    }),
    pace: positive.max(PACE_MAX).optional(),
  }),
  traits: { needs: 'timing', needsTime: 'Changing the timing', isLockedInAutoplay: true },
  variants: [
    defineVariant('timingShow', { traits: { needs: 'timing', readsOnly: true, isUndrafted: true } }),
  ],
  arguments: [
    { name: PRESET_NAMES.join('|'), kind: 'choice', choices: PRESET_NAMES, optional: true },
    ...optionArguments(TIMING_OPTIONS),
  ],
  summary:
    'Show the election settings, or change them with a preset or options. A change restarts all nodes.',
  examples: ['timing paper', 'timing --election 300-600 --pre-vote off', 'timing default', 'timing'],
  isFreeForm: true,
  parse(help, words) {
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
  },
  print: ({ settings: { electionTimeoutMs, heartbeatIntervalMs, preVote, fastDetection }, pace }) =>
    lineOf(
      'timing',
      electionTimeoutMs && `--election ${electionTimeoutMs.join('-')}`,
      heartbeatIntervalMs && `--heartbeat ${heartbeatIntervalMs}`,
      preVote !== undefined && `--pre-vote ${preVote ? 'on' : 'off'}`,
      fastDetection !== undefined && `--fast-detection ${fastDetection ? 'on' : 'off'}`,
      pace && `--pace ${pace}`,
    ),
});

export const CLUSTER_COMMANDS = [
  defineCommand('status', {
    traits: QUERY,
    aliases: ['nodes'],
    summary: 'Show the role, term and log indexes of every node.',
    examples: ['status'],
    parse: () => ({ type: 'status' }),
  }),
  AT,
  LOAD,
  MEMBER,
  PACE,
  TIMING,
  defineCommand('reset', {
    schema: ({ flag }) => ({ keep: flag }),
    traits: { isMove: true, isLockedInChallenge: true, isLockedInAutoplay: true, isUndrafted: true },
    arguments: [optionalWord('--keep')],
    summary:
      'Delete all keys, data directories and the timeline, and start a new cluster. --keep saves a copy of the old files. The window asks for confirmation.',
    examples: ['reset', 'reset --keep'],
    flag: 'keep',
    parse: () => ({ type: 'reset' }),
    print: () => 'reset',
  }),
  defineCommand('help', {
    schema: ({ string }) => ({ topic: string().nullable() }),
    traits: QUERY,
    aliases: ['?'],
    arguments: [{ name: 'command', kind: 'choice', optional: true }],
    summary: 'Show examples, or describe one command or all.',
    examples: ['help', 'help cas', 'help all'],
    parse: (_, [topic]) => ({ type: 'help', topic: topic?.text ?? null }),
  }),
];
