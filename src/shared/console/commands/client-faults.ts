// The commands that break the link between a client and the node that it uses.

import { CLIENT_FAULTS, type ClientFault } from '../../../../engine/protocol/control/client-fault.ts';
import { checkCount, splitOptions, wrongArguments } from '../arguments.ts';
import type { ArgumentHelp, CommandHelp } from '../command-help.ts';
import type { Word } from '../line.ts';
import { optionArguments, text, whole } from '../options.ts';
import { defineCommand, defineVariant } from './definition.ts';

const CLIENT: ArgumentHelp = { name: 'client', kind: 'text', optional: true };
const TRAITS = { needs: 'clientFaults', needsTime: "A fault of a client's link" } as const;

const OPTIONS = {
  key: text('key', 'wait for a request on this key'),
  prefix: text('prefix', 'wait for a request on a key that has this prefix'),
  nth: whole('n', 'wait for the nth such request instead of the next', { min: 1 }),
};

const CLIENT_FAULT = defineVariant('clientFault', {
  schema: ({ oneOf, string, positive }) => ({
    fault: oneOf(CLIENT_FAULTS),
    client: string().min(1).optional(),
    key: string().min(1).optional(),
    prefix: string().min(1).optional(),
    nth: positive.optional(),
  }),
  traits: TRAITS,
});

const HELP: Record<ClientFault, Pick<CommandHelp, 'summary' | 'examples'>> = {
  'lose-request': {
    summary: "Close a client's connection at its next request on keys, which is never executed.",
    examples: ['lose-request alice', 'lose-request --prefix order: --nth 3'],
  },
  'lose-reply': {
    summary: "Execute a client's next request on keys, and close the connection instead of replying.",
    examples: ['lose-reply alice', 'lose-reply --key sold'],
  },
  'hold-request': {
    summary:
      "Hold a client's next request on keys until it is released, even if the client has left by then.",
    examples: ['hold-request alice'],
  },
};

function clientOf(help: CommandHelp, word: Word | undefined): { client?: string } {
  if (word?.text === '') wrongArguments(help, "Expected a client's name.");
  return word === undefined ? {} : { client: word.text };
}

export const CLIENT_FAULT_COMMANDS = [
  ...CLIENT_FAULTS.map((fault) =>
    defineCommand('clientFault', {
      ...CLIENT_FAULT,
      ...HELP[fault],
      name: fault,
      arguments: [CLIENT, ...optionArguments(OPTIONS)],
      isFreeForm: true,
      parse(help, words) {
        const { plain, options } = splitOptions(help, words, OPTIONS);
        checkCount(help, plain, 0, 1);
        const { key, prefix } = options;
        if (key === '') wrongArguments(help, '--key expects a key.');
        if (prefix === '') wrongArguments(help, '--prefix expects a prefix.');
        if (key !== undefined && prefix !== undefined) wrongArguments(help, 'Use either --key or --prefix.');
        return { type: 'clientFault', fault, ...clientOf(help, plain[0]), ...options };
      },
    }),
  ),
  defineCommand('releaseRequest', {
    schema: ({ string }) => ({ client: string().min(1).optional() }),
    traits: TRAITS,
    name: 'release-request',
    arguments: [CLIENT],
    summary:
      'Execute the held requests of a client, or of all clients, in the order in which they were held.',
    examples: ['release-request alice', 'release-request'],
    parse: (help, [client]) => ({ type: 'releaseRequest', ...clientOf(help, client) }),
  }),
  defineCommand('disarm', {
    schema: ({ string }) => ({ client: string().min(1).optional() }),
    traits: TRAITS,
    name: 'disarm',
    arguments: [CLIENT],
    summary: "Cancel the faults that wait for a client's request, or those of all clients.",
    examples: ['disarm alice', 'disarm'],
    parse: (help, [client]) => ({ type: 'disarm', ...clientOf(help, client) }),
  }),
];
