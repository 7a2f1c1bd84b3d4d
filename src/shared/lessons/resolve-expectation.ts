// Fills in the variables of an expectation. While one does not match exactly one node, the expectation is undecided.
import { type Expectation, type Observation, parseExpectation } from './expectation.ts';
import { fillText, sampleText } from './texts.ts';

/** By variable: the node in words, and the state in which no node matches. */
const NODE_WORDS: Readonly<Record<string, { node: string; none: string }>> = {
  leader: { node: 'the leader', none: 'there is no leader' },
  former: { node: 'the former leader', none: 'there is no former leader yet' },
  dead: { node: 'the node that is down', none: 'no node is down' },
  paused: { node: 'the paused node', none: 'no node is paused' },
  newest: { node: 'the newest node', none: 'no node has been added' },
};
const VARIABLE = /\$([a-z]+)\d?/g;

/** `text` of the result has a description in place of each variable that does not match one node. */
export function resolveExpectation(written: string, seen: Observation): Expectation {
  const parsed = parseExpectation(fillText(written, seen));
  if (!('error' in parsed)) return parsed;
  const problems = new Set<string>();
  const described = written.replace(VARIABLE, (variable, name: string) => {
    const [words, value] = [NODE_WORDS[name], fillText(variable, seen)];
    if (words === undefined || /^n\d+$/.test(value)) return variable;
    if (value !== 'nobody') problems.add(`${value} are ${name === 'dead' ? 'down' : name}`);
    else problems.add(/[2-9]$/.test(variable) ? `fewer than ${variable.at(-1)} nodes are down` : words.none);
    return words.node;
  });
  const reason =
    [...problems].join(', and ') ||
    `${written.match(VARIABLE)?.join(', ')} does not identify exactly one node`;
  return {
    ...sampleExpectation(written),
    text: fillText(described, seen),
    inquire: undefined,
    holds: () => null,
    instead: () => reason,
  };
}

/** Returns the expectation with sample nodes, for what does not depend on them, such as its time limit. */
export function sampleExpectation(written: string): Expectation {
  const parsed = parseExpectation(sampleText(written));
  if ('error' in parsed) throw new Error(parsed.error);
  return parsed;
}
