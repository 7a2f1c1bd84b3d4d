// The commands that inject and remove faults. A null `target` means every node on which the command works.

import {
  type DiskFault,
  figureOfFault,
  isNamedDiskFault,
  LINK_EFFECTS,
  type LinkEffect,
  NAMED_DISK_FAULTS,
  type NamedDiskFault,
  namedDiskFault,
} from '../../../../engine/protocol/control/faults.ts';
import {
  checkCount,
  numberOf,
  refuse,
  targetOf,
  targetOrAll,
  wholeOf,
  wrongArguments,
} from '../arguments.ts';
import { type ArgumentHelp, type CommandHelp, optionalWord, TARGET, TARGET_OR_ALL } from '../command-help.ts';
import type { Word } from '../line.ts';
import type { NodeTarget } from '../node-target.ts';
import { defineCommand, defineNodeCommand, defineVariant, lineOf } from './definition.ts';

const SEED_MAX = 2 ** 32 - 1;
const FAULT_CHOICES = [...Object.keys(NAMED_DISK_FAULTS), 'clear'];
const DISK = { isMove: true, needs: 'disks' } as const;

const LINK = defineVariant('link', {
  schema: ({ target, oneOf, linkEffect }) => ({
    from: target,
    to: target,
    direction: oneOf(['outbound', 'both']),
    effect: linkEffect,
  }),
  traits: { isMove: true },
  print({ effect, from, to, direction }, name) {
    const flag = direction === 'outbound' && '--one-way';
    return lineOf(LINK_EFFECTS[effect.kind].command, name(from), name(to), ...figuresOf(effect), flag);
  },
});

const FAULT = defineVariant('fault', {
  schema: ({ target, diskFault }) => ({ target: target.nullable(), fault: diskFault }),
  traits: { ...DISK, needsNode: 'running' },
  print({ target, fault }, name) {
    const id = predefinedName(fault);
    if (id === undefined)
      throw new Error('A sandbox accepts only the predefined disk faults. Run "help fault" to list them.');
    return lineOf('fault', name(target), id, fault.effect.kind === 'delay' && fault.effect.delayMs);
  },
});

export const FAULT_COMMANDS = [
  defineCommand('partition', {
    schema: ({ list, target, flag }) => ({ groups: list(list(target, 1, 100), 1, 100), replace: flag }),
    traits: { isMove: true },
    arguments: [{ name: 'nodes | nodes', kind: 'target', repeated: true }],
    summary:
      'Partition the network between groups of nodes. A single group is isolated from all other nodes. --replace removes all other cuts.',
    examples: ['partition leader', 'partition n1 | n2 n3', 'partition n2 --replace'],
    flag: 'replace',
    isFreeForm: true,
    parse: (help, words) => ({ type: 'partition', groups: groupsOf(help, words) }),
    print: ({ groups, replace }, name) =>
      lineOf(
        'partition',
        groups.map((group) => group.map(name).join(' ')).join(' | '),
        replace && '--replace',
      ),
  }),
  ...Object.values(LINK_EFFECTS).map(({ command, summary, examples, figures, of }) =>
    defineCommand('link', {
      ...LINK,
      name: command,
      arguments: [
        { name: 'from', kind: 'target' },
        { name: 'to', kind: 'target' },
        ...figures.map(
          ({ name, optional }): ArgumentHelp => ({ name, kind: 'number', ...(optional && { optional }) }),
        ),
        optionalWord('--one-way'),
      ],
      summary,
      examples,
      isFreeForm: true,
      parse(help, words) {
        const oneWay = words.some((word) => word.text === '--one-way');
        const plain = words.filter((word) => word.text !== '--one-way');
        const needed = figures.filter(({ optional }) => !optional).length;
        checkCount(help, plain, 2 + needed, 2 + figures.length);
        const [first, second, ...rest] = plain;
        const [from, to] = [targetOf(help, first?.text), targetOf(help, second?.text)];
        if (nameOf(from) === nameOf(to)) wrongArguments(help, 'A link requires two different nodes.');
        const given = rest.map((word, at) => numberOf(help, word, figures[at]?.max ?? 0));
        return { type: 'link', from, to, direction: oneWay ? 'outbound' : 'both', effect: of(...given) };
      },
    }),
  ),
  defineCommand('fault', {
    ...FAULT,
    variants: [
      defineVariant('faultClear', {
        schema: ({ target, faultId, flag }) => ({
          target: target.nullable(),
          faultId: faultId.optional(),
          diskOnly: flag,
        }),
        traits: { isMove: true, moveKind: 'fault', needsNode: 'running' },
        print: ({ target, faultId, diskOnly }, name) =>
          lineOf('fault', name(target), 'clear', faultId ?? (diskOnly && '--disk')),
      }),
    ],
    arguments: [
      TARGET_OR_ALL,
      { name: 'fault', kind: 'choice', choices: FAULT_CHOICES },
      { name: 'ms', kind: 'number', optional: true },
    ],
    summary:
      'Inject a disk fault into a node or all running nodes, or clear all faults, the disk faults or the one with the given ID.',
    examples: [
      'fault n2 sync-fails',
      'fault leader sync-delay 200',
      'fault all sync-lies',
      'fault n2 clear',
      'fault n2 clear --disk',
      'fault n2 clear sync-fails',
    ],
    parse(help, words) {
      const target = targetOrAll(help, words[0]);
      const name = words[1]?.text.toLowerCase() ?? '';
      if (name === 'clear' && words[2]?.text === '--disk')
        return { type: 'faultClear', target, diskOnly: true };
      if (name === 'clear')
        return { type: 'faultClear', target, ...(words[2] && { faultId: words[2].text }) };
      if (!isNamedDiskFault(name)) {
        return refuse(`Unknown fault "${name}". Available faults: ${FAULT_CHOICES.join(', ')}.`);
      }
      const range = figureOfFault(name);
      if (words[2] !== undefined && range === undefined)
        wrongArguments(help, `${name} does not accept a number.`);
      const figure = words[2] && range && numberOf(help, words[2], range.max);
      return { type: 'fault', target, fault: namedDiskFault(name, figure) };
    },
  }),
  defineCommand('fault', {
    ...FAULT,
    name: 'fill',
    arguments: [TARGET],
    summary:
      'Simulate a full disk: every write fails with ENOSPC until the fault is cleared. Outside a sandbox, a restart does not clear it.',
    examples: ['fill n1', 'fill leader'],
    parse: (help, [node]) => ({
      type: 'fault',
      target: targetOf(help, node?.text),
      fault: namedDiskFault('disk-full'),
    }),
  }),
  defineCommand('powerCut', {
    schema: ({ target, uint32, flag }) => ({
      target: target.nullable(),
      seed: uint32().nullable(),
      discard: flag,
    }),
    traits: { ...DISK, moveKind: 'power-cut', endsProcess: true, needsNode: 'running' },
    name: 'power-cut',
    aliases: ['powercut'],
    arguments: [TARGET_OR_ALL, { name: 'seed', kind: 'number', optional: true }, optionalWord('--discard')],
    summary:
      'Simulate a power failure on one node or all nodes. Writes that were not fsynced are kept, lost or torn at random; --discard loses all of them.',
    examples: ['power-cut n2', 'power-cut leader 8842', 'power-cut all', 'power-cut all --discard'],
    flag: 'discard',
    parse: (help, [node, seed]) => ({
      type: 'powerCut',
      target: targetOrAll(help, node),
      seed: seed ? wholeOf(help, seed, SEED_MAX) : null,
    }),
    print: ({ target, seed, discard }, name) =>
      lineOf('power-cut', name(target), seed, discard && '--discard'),
  }),
  defineCommand('corrupt', {
    // A null `index` means any entry.
    schema: ({ target, positive }) => ({ target, index: positive.nullable() }),
    traits: { ...DISK, readsReports: true, needsNode: 'any' },
    arguments: [TARGET, { name: 'index', kind: 'number', optional: true }],
    summary:
      "Flip one bit of a log record on a node's disk. The node detects the corruption at its next start.",
    examples: ['corrupt n2', 'corrupt n2 41'],
    parse(help, words) {
      const index = words[1] ? Number(words[1].text) : null;
      if (index !== null && !(Number.isSafeInteger(index) && index >= 1)) {
        wrongArguments(help, `Invalid log index "${words[1]?.text}": expected a positive integer.`);
      }
      return { type: 'corrupt', target: targetOf(help, words[0]?.text), index };
    },
    print: ({ target, index }, name) => lineOf('corrupt', name(target), index),
  }),
  defineNodeCommand('wipe', {
    traits: { ...DISK, needsNode: 'any', needs: 'wipe' },
    summary: 'Kill a node and erase its data directory. The node cannot vote until it has caught up.',
    examples: ['wipe n3'],
  }),
  defineCommand('heal', {
    schema: ({ flag }) => ({ repair: flag }),
    traits: { isMove: true },
    variants: [
      defineVariant('healLinks', {
        // Removes every link fault, every cut, or the faults of the link between two nodes.
        schema: ({ oneOf, tuple, target }) => ({
          links: oneOf(['all', 'cuts']).or(tuple([target, target]).readonly()),
        }),
        traits: { isMove: true, readsReports: true, moveKind: 'heal' },
        print({ links }, name) {
          if (typeof links !== 'string') return lineOf('heal', ...links.map(name));
          return links === 'all' ? 'heal links' : 'heal cuts';
        },
      }),
    ],
    arguments: [{ ...optionalWord('--repair|links|cuts|from to'), choices: ['--repair', 'links', 'cuts'] }],
    summary:
      'Clear all faults, resume paused nodes, and start nodes that are down. --repair also repairs damaged nodes one at a time. The other forms remove only link faults.',
    examples: ['heal', 'heal --repair', 'heal links', 'heal cuts', 'heal n1 n2'],
    isFreeForm: true,
    parse(help, words) {
      const texts = words.map(({ text }) => text.toLowerCase());
      const [first] = texts;
      if (first === undefined) return { type: 'heal' };
      if (texts.every((text) => text === '--repair')) return { type: 'heal', repair: true };
      if (texts.includes('--repair')) wrongArguments(help, '--repair applies to the whole cluster.');
      if (words.length === 2)
        return { type: 'healLinks', links: [targetOf(help, first), targetOf(help, words[1]?.text)] };
      if (words.length > 2 || (first !== 'links' && first !== 'cuts'))
        wrongArguments(help, 'Expected links, cuts, or the two nodes of a link.');
      return { type: 'healLinks', links: first === 'cuts' ? 'cuts' : 'all' };
    },
    print: ({ repair }) => lineOf('heal', repair && '--repair'),
  }),
  defineCommand('repair', {
    traits: { needs: 'disks', needsTime: 'Repair' },
    summary:
      'Rebuild a cluster whose majority is damaged by merging its logs. Writes that cannot be recovered are lost. A copy of the old files is kept.',
    examples: ['repair'],
    parse: () => ({ type: 'repair' }),
    print: () => 'repair',
  }),
  defineCommand('dismiss', {
    traits: { isUndrafted: true },
    summary: 'Dismiss the report of a data loss and the result of the last fault.',
    examples: ['dismiss'],
    parse: () => ({ type: 'dismiss' }),
  }),
];

function groupsOf(help: CommandHelp, words: readonly Word[]): NodeTarget[][] {
  const groups = words
    .map((word) => word.text)
    .join(' ')
    .split('|')
    .map((group) => group.split(/[\s,]+/).filter((text) => text !== ''))
    .map((group) => group.map((text) => targetOf(help, text)));
  if (groups.some((group) => group.length === 0))
    wrongArguments(help, 'Each group must contain at least one node.');
  const all = groups.flat().map(nameOf);
  if (new Set(all).size < all.length) wrongArguments(help, 'A node can appear in only one group.');
  return groups;
}

function nameOf(target: NodeTarget): string {
  return target.kind === 'node' ? `n${target.nodeId}` : target.kind;
}

function figuresOf(effect: LinkEffect): number[] {
  if (effect.kind === 'cut') return [];
  if (effect.kind === 'loss') return [Number((effect.probability * 100).toFixed(4))];
  return effect.jitterMs === 0 ? [effect.delayMs] : [effect.delayMs, effect.jitterMs];
}

/** Returns the name of the predefined fault that behaves like `fault`, if there is one. */
export function predefinedName(fault: DiskFault): NamedDiskFault | undefined {
  const behavior = ({ operations, effect, pathContains, countMax, probability = 1 }: DiskFault): string =>
    JSON.stringify([operations, Object.entries(effect).sort(), pathContains, countMax, probability]);
  const figure = fault.effect.kind === 'delay' ? fault.effect.delayMs : undefined;
  const names = Object.keys(NAMED_DISK_FAULTS) as NamedDiskFault[];
  return names.find((name) => behavior(namedDiskFault(name, figure)) === behavior(fault));
}
