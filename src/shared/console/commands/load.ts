// The `load` command.

import { checkCount, numberOf, splitOptions } from '../arguments.ts';
import { optionArguments, whole } from '../options.ts';
import { defineCommand, defineVariant } from './definition.ts';

export const LOAD_DEFAULTS = { ratePerSecond: 500, clients: 16, valueBytes: 128, writeRatio: 1 } as const;

const LOAD_OPTIONS = {
  clients: whole('n', 'number of concurrent clients', { min: 1, max: 1000 }),
  bytes: whole('n', 'value size in bytes', { min: 0, max: 1_048_576 }),
  writes: {
    takes: 'percent',
    expects: 'a percentage from 0 to 100',
    about: 'percentage of operations that are writes',
    read(given: string) {
      const percent = /^\d+(\.\d+)?%?$/.test(given) ? Number.parseFloat(given) : Number.NaN;
      return percent <= 100 ? percent : null;
    },
  },
};

export const LOAD = defineCommand('load', {
  schema: ({ number, int, positive }) => ({
    ratePerSecond: number().min(0).max(1_000_000),
    valueBytes: int().min(0).max(1_048_576),
    clients: positive.max(1000),
    writeRatio: number().min(0).max(1),
  }),
  traits: { needsTime: 'Load' },
  variants: [
    defineVariant('loadDemo', {
      traits: { needsTime: 'Load', isUndrafted: true },
      print: () => 'load demo',
    }),
    defineVariant('loadStop', { traits: {}, print: () => 'load stop' }),
  ],
  arguments: [
    { name: 'rate|stop', kind: 'choice', choices: ['stop', 'max', 'demo', '100', '500', '2000'] },
    ...optionArguments(LOAD_OPTIONS),
  ],
  summary:
    'Generate load at a rate in operations per second, or stop it. The rate max is unthrottled, and demo is the light demo load.',
  examples: ['load 500', 'load max --clients 64 --bytes 256 --writes 50', 'load demo', 'load stop'],
  isFreeForm: true,
  parse(help, words) {
    const { plain, options } = splitOptions(help, words, LOAD_OPTIONS);
    checkCount(help, plain, 0, 1);
    const rate = plain[0]?.text.toLowerCase() ?? '';
    if (rate === 'demo' && words.length === 1) return { type: 'loadDemo' };
    if (rate === 'stop' || Number.parseFloat(rate) === 0) return { type: 'loadStop' };
    const asked = () => (rate === 'max' ? 0 : numberOf(help, plain[0], 1_000_000));
    const ratePerSecond = plain.length === 0 ? LOAD_DEFAULTS.ratePerSecond : asked();
    const { clients = LOAD_DEFAULTS.clients, bytes = LOAD_DEFAULTS.valueBytes, writes = 100 } = options;
    return { type: 'load', ratePerSecond, clients, valueBytes: bytes, writeRatio: writes / 100 };
  },
  print: ({ ratePerSecond, clients, valueBytes, writeRatio }) =>
    `load ${ratePerSecond || 'max'} --clients ${clients} --bytes ${valueBytes} --writes ${Math.round(writeRatio * 100)}`,
});
