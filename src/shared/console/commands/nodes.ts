// The commands that act on the process or the role of a node.

import { KILL_POINTS } from '../../../../engine/protocol/control/kill-point.ts';
import { ROUNDS_DEFAULT, ROUNDS_MAX } from '../../failover-experiment.ts';
import {
  checkCount,
  nodeOf,
  refuse,
  splitOptions,
  targetOf,
  targetOrAll,
  wrongArguments,
} from '../arguments.ts';
import { optionalWord, TARGET, TARGET_OR_ALL } from '../command-help.ts';
import { oneOf, optionArguments, text, whole } from '../options.ts';
import { defineCommand, defineNodeCommand, defineVariant, lineOf } from './definition.ts';

const KILL_OPTIONS = {
  at: oneOf(KILL_POINTS, 'kill the leader at this point of the next write, instead of now'),
  key: text('key', 'with --at, wait for a write of this key'),
  prefix: text('prefix', 'with --at, wait for a write of a key that has this prefix'),
  nth: whole('n', 'with --at, wait for the nth such write instead of the next', { min: 1 }),
};

const RESTART = defineVariant('restart', {
  // `ifDown` leaves a running node alone.
  schema: ({ target, flag }) => ({ target, ifDown: flag }),
  traits: { isMove: true, endsProcess: true, needsNode: 'any' },
  print: ({ target }, name) => `restart ${name(target)}`,
});

export const NODE_COMMANDS = [
  defineCommand('kill', {
    // A null `target` means every node on which the command works.
    schema: ({ target }) => ({ target: target.nullable() }),
    traits: { isMove: true, endsProcess: true, needsNode: 'alive' },
    variants: [
      defineVariant('killAt', {
        // Without `key` and `prefix`, a write of any key but the app's own counts.
        schema: ({ oneOf, string, positive }) => ({
          point: oneOf(KILL_POINTS),
          key: string().nullable(),
          prefix: string().optional(),
          nth: positive.optional(),
        }),
        traits: { needs: 'killPoints', needsTime: 'A kill at a point of a write' },
      }),
    ],
    arguments: [TARGET_OR_ALL, ...optionArguments(KILL_OPTIONS)],
    summary:
      'Kill the process of a node, or of all nodes. A real process receives SIGKILL. With --at, the leader is killed at that point of the next write, or of the nth.',
    examples: ['kill leader', 'kill n1', 'kill all', 'kill leader --at after-commit'],
    isFreeForm: true,
    parse(help, words) {
      const { plain, options } = splitOptions(help, words, KILL_OPTIONS);
      checkCount(help, plain, 1, 1);
      const target = targetOrAll(help, plain[0]);
      const { at: point, ...write } = options;
      const [stray] = Object.keys(write);
      if (point === undefined)
        return stray === undefined
          ? { type: 'kill', target }
          : wrongArguments(help, `--${stray} needs --at.`);
      if (target?.kind !== 'leader')
        refuse(`--at applies only to the leader. Write: kill leader --at ${point}`);
      const { key = null, prefix } = write;
      if (key === '') wrongArguments(help, '--key expects a key.');
      if (prefix === '') wrongArguments(help, '--prefix expects a prefix.');
      if (key !== null && prefix !== undefined) wrongArguments(help, 'Use either --key or --prefix.');
      return { type: 'killAt', point, ...write, key };
    },
    print: ({ target }, name) => `kill ${name(target)}`,
  }),
  defineCommand('killLeader', {
    traits: { needsTime: 'The failover test' },
    variants: [
      defineVariant('killLeaderRepeat', {
        schema: ({ positive }) => ({ rounds: positive.max(ROUNDS_MAX) }),
        traits: { needsTime: 'The failover test', isUndrafted: true },
        print: ({ rounds }) => `kill-leader repeat ${rounds}`,
      }),
      defineVariant('killLeaderStop', { traits: {}, print: () => 'kill-leader stop' }),
    ],
    name: 'kill-leader',
    arguments: [
      { name: 'stop|repeat', kind: 'choice', choices: ['stop', 'repeat'], optional: true },
      { name: 'rounds', kind: 'number', optional: true },
    ],
    summary: 'Kill the leader during writes, then check the acknowledged writes.',
    examples: ['kill-leader', 'kill-leader repeat 10', 'kill-leader stop'],
    isFreeForm: true,
    parse(help, words) {
      const verb = words[0]?.text.toLowerCase();
      if (verb !== 'repeat') {
        checkCount(help, words, 0, verb === 'stop' ? 1 : 0);
        return { type: verb === 'stop' ? 'killLeaderStop' : 'killLeader' };
      }
      checkCount(help, words, 1, 2);
      const rounds = Number(words[1]?.text ?? ROUNDS_DEFAULT);
      if (!Number.isInteger(rounds) || rounds < 1 || rounds > ROUNDS_MAX)
        wrongArguments(help, `Expected 1 to ${ROUNDS_MAX} rounds, not "${words[1]?.text}".`);
      return { type: 'killLeaderRepeat', rounds };
    },
    print: () => 'kill-leader',
  }),
  defineNodeCommand('pause', {
    traits: { isMove: true, needsNode: 'running' },
    summary: 'Pause the process of a node. Its connections stay open, but it does not respond.',
    examples: ['pause leader'],
  }),
  defineNodeCommand('resume', {
    traits: { isMove: true, needsNode: 'paused' },
    summary: 'Resume a paused node.',
    examples: ['resume n1'],
  }),
  defineCommand('restart', {
    ...RESTART,
    arguments: [TARGET],
    summary: 'Start a node from its data directory. A running node is first stopped gracefully.',
    examples: ['restart n2'],
    parse: (help, [node]) => ({ type: 'restart', target: targetOf(help, node?.text) }),
  }),
  defineCommand('restart', {
    ...RESTART,
    name: 'start',
    arguments: [TARGET],
    summary: 'Start a node that is down.',
    examples: ['start n2'],
    parse: (help, [node]) => ({ type: 'restart', target: targetOf(help, node?.text), ifDown: true }),
  }),
  defineNodeCommand('stop', {
    traits: { isMove: true, endsProcess: true, needsNode: 'alive' },
    summary: 'Stop a node gracefully. A leader first transfers its leadership.',
    examples: ['stop n3'],
  }),
  defineCommand('snapshot', {
    schema: ({ target, flag }) => ({ target, compact: flag }),
    traits: { readsReports: true, isMove: true, needsNode: 'running', needs: 'snapshots' },
    arguments: [TARGET, optionalWord('--compact')],
    summary:
      'Take a snapshot now. The node keeps its newest entries for followers that are behind; --compact discards all that the snapshot covers.',
    examples: ['snapshot n1', 'snapshot leader --compact'],
    flag: 'compact',
    parse: (help, [node]) => ({ type: 'snapshot', target: targetOf(help, node?.text) }),
    print: ({ target, compact }, name) => lineOf('snapshot', name(target), compact && '--compact'),
  }),
  defineCommand('stepDown', {
    schema: ({ target, nodeId }) => ({ target, successor: nodeId.nullable() }),
    traits: { isMove: true, moveKind: 'step-down', needsNode: 'running' },
    name: 'step-down',
    aliases: ['stepdown'],
    arguments: [
      { ...TARGET, optional: true },
      { name: 'successor', kind: 'node', optional: true },
    ],
    summary:
      'Transfer leadership from the leader to the successor (an ID), or to the most up-to-date follower.',
    examples: ['step-down', 'step-down leader n3'],
    parse: (help, [node, successor]) => ({
      type: 'stepDown',
      target: targetOf(help, node?.text ?? 'leader'),
      successor: successor ? nodeOf(help, successor.text) : null,
    }),
    print: ({ target, successor }, name) => lineOf('step-down', name(target), successor && `n${successor}`),
  }),
  defineNodeCommand('campaign', {
    traits: { isMove: true, needsNode: 'running', needs: 'elections' },
    aliases: ['lead'],
    arguments: [{ name: 'node', kind: 'node' }],
    summary:
      'Start an election on a node, beginning with a pre-vote. While a live cluster has a leader, use step-down.',
    examples: ['campaign n2'],
  }),
];
