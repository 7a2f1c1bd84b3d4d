// The commands that open a sandbox and move through its history.

import { targetOf, wrongArguments } from '../arguments.ts';
import { type ArgumentHelp, type CommandHelp, TARGET } from '../command-help.ts';
import type { Word } from '../line.ts';
import { MOVES_MAX, SANDBOX_NODES } from '../sandbox-limits.ts';
import { type CommandDefinition, defineCommand, defineVariant, lineOf } from './definition.ts';
import { LOGS } from './logs.ts';
import { RULE } from './rule.ts';
import { OPEN_ONE } from './traits.ts';

const SWITCH = { isStepping: true, isLockedInAutoplay: true, isUndrafted: true } as const;
const MOVE = { isStepping: true, isMove: true } as const;
const HISTORY = {
  isStepping: true,
  isUndrafted: true,
  needsSandbox: `Undo, redo and play work only in a sandbox. ${OPEN_ONE}`,
} as const;

const MOVES: ArgumentHelp = { name: 'moves', kind: 'number', optional: true };
const CHOICES = ['3', '5', '7', 'reset', 'close'];

export const SANDBOX_COMMANDS = [
  defineCommand('sandboxOpen', {
    schema: ({ int }) => ({ nodes: int().min(SANDBOX_NODES.min).max(SANDBOX_NODES.max) }),
    traits: SWITCH,
    variants: [
      defineVariant('sandboxReset', {
        traits: { ...MOVE, isLockedInChallenge: true, needsSandbox: `No sandbox is open. ${OPEN_ONE}` },
        print: () => 'sandbox reset',
      }),
      defineVariant('sandboxClose', { traits: { ...SWITCH, needsSandbox: 'No sandbox is open.' } }),
    ],
    name: 'sandbox',
    arguments: [{ name: 'nodes|reset|close', kind: 'choice', choices: CHOICES, optional: true }],
    summary: 'Open a temporary cluster in step mode whose rules can be turned off, reset it, or close it.',
    examples: ['sandbox', 'sandbox 5', 'sandbox reset', 'sandbox close'],
    parse(help, words) {
      const { min, max, usual } = SANDBOX_NODES;
      const text = words[0]?.text.toLowerCase() ?? String(usual);
      if (text === 'reset') return { type: 'sandboxReset' };
      if (text === 'close') return { type: 'sandboxClose' };
      const nodes = /^\d+$/.test(text) ? Number(text) : Number.NaN;
      if (!(nodes >= min && nodes <= max))
        wrongArguments(help, `Expected reset, close, or a number of nodes from ${min} to ${max}.`);
      return { type: 'sandboxOpen', nodes };
    },
  }),
  RULE,
  LOGS,
  defineCommand('retry', {
    // A null `target` means the leader.
    schema: ({ target }) => ({ target: target.nullable() }),
    traits: { ...MOVE, needsNode: 'running', needsSandbox: `"retry" works only in a sandbox. ${OPEN_ONE}` },
    arguments: [{ ...TARGET, optional: true }],
    summary:
      'Send the last write of a sandbox again, with the same identity, to the leader or the given node.',
    examples: ['retry', 'retry n2'],
    parse: (help, [node]) => ({ type: 'retry', target: node ? targetOf(help, node.text) : null }),
    print: ({ target }, name) => lineOf('retry', target && name(target)),
  }),
  defineSeekCommand('undo', {
    summary: 'Take back the last moves in a sandbox. The default is one move.',
    examples: ['undo', 'undo 10'],
  }),
  defineSeekCommand('redo', {
    summary: 'Repeat undone moves in a sandbox. The default is one move.',
    examples: ['redo', 'redo 10'],
  }),
  defineCommand('jump', {
    schema: ({ int }) => ({ move: int().min(0).max(MOVES_MAX) }),
    traits: { ...HISTORY, seeks: true },
    arguments: [{ name: 'move', kind: 'number' }],
    summary: 'Go to the state of a sandbox after the given move. Move 0 is the start.',
    examples: ['jump 12', 'jump 0'],
    parse: (help, [move]) => ({ type: 'jump', move: parseMoves(help, move, 0) }),
  }),
  defineCommand('play', {
    schema: ({ positive }) => ({ moves: positive.max(MOVES_MAX) }),
    traits: HISTORY,
    arguments: [MOVES],
    summary: 'Make the next deliveries and timeouts that are due in a sandbox. The default is one move.',
    examples: ['play', 'play 20'],
    parse: (help, [moves]) => ({ type: 'play', moves: moves ? parseMoves(help, moves, 1) : 1 }),
  }),
];

/** Defines a command that goes back or forward by a number of moves. */
function defineSeekCommand<const Type extends string>(
  type: Type,
  description: Pick<CommandHelp, 'summary' | 'examples'>,
): CommandDefinition<{ type: Type; moves?: number | undefined }> {
  return defineCommand(type, {
    schema: ({ positive }) => ({ moves: positive.max(MOVES_MAX).optional() }),
    traits: { ...HISTORY, seeks: true },
    arguments: [MOVES],
    ...description,
    parse: (help, [moves]) => ({ type, ...(moves && { moves: parseMoves(help, moves, 1) }) }),
  });
}

function parseMoves(help: CommandHelp, word: Word | undefined, min: number): number {
  const text = word?.text ?? '';
  if (!/^\d+$/.test(text) || Number(text) < min || Number(text) > MOVES_MAX)
    wrongArguments(help, `Expected a number of moves from ${min} to ${MOVES_MAX}.`);
  return Number(text);
}
