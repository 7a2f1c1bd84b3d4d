// Reads the command line of a script.
import { parseArgs } from 'node:util';
import { PlainError } from './terminal.mjs';

/**
 * @template {NonNullable<import('node:util').ParseArgsConfig['options']>} Options
 * @param {string} usage @param {Options} options @returns {ReturnType<typeof parseArgs<{ options: Options }>>['values']}
 */
export function readFlags(usage, options) {
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    throw new PlainError(`${error instanceof Error ? error.message : error}\n\n${usage}`);
  }
}

/** @param {string} flag @param {string} text */
export function positiveInteger(flag, text) {
  if (!/^[1-9]\d{0,14}$/.test(text)) throw new PlainError(`${flag}: "${text}" is not a positive integer.`);
  return Number(text);
}
