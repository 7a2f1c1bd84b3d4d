// The notation of the Raft paper, Go and Python. A form with an exact equivalent is translated, and any other gets advice.
import type { EditableRule } from '../../../engine/protocol/control/stepping.ts';
import { inputsOf } from './editable-rules.ts';

/** Each form was an error outside a comment before it was listed here, so stored rules keep their meaning. */
const EQUIVALENTS: Readonly<Record<string, string>> = {
  '≥': '>=',
  '≤': '<=',
  '≠': '!=',
  '∧': '&&',
  '∨': '||',
  and: '&&',
  or: '||',
  'is not': '!=',
  is: '==',
  True: 'true',
  False: 'false',
  None: 'null',
  nil: 'null',
};
const FORMS = /[≥≤≠∧∨]|\b(?:and|or|is not|is|True|False|None|nil)\b/g;

const SYNTAX_ADVICE: readonly (readonly [RegExp, string])[] = [
  [/:=|\b(?:func|def)\b/, 'Write only the body of the function, without variables.'],
  [/\bnot\b|¬/, 'Write !(A) in place of not A.'],
  [/#/, 'Start a comment with //.'],
  [/[^\s;{}]\s+if\s[^;{}:]*\belse\b(?!\s*[:{]|\s+(?:if|return)\b)/, 'Write CONDITION ? A : B.'],
  [
    /\belif\b|\bif\s+[^\s(]|\bif\b[^?;]*:/,
    'Put the condition in parentheses, without a colon: if (A > B) return true;',
  ],
  [/[^<>=!]=[^=]/, 'Use == to compare, and >= or <= for an order.'],
];

/** These forms are valid, but mean something else in Python or Go. */
const PITFALLS: readonly (readonly [RegExp, string])[] = [
  [/(?<=[\w)] *)\/\/ *[\d(]+/, 'starts a comment. Write / to divide integers'],
  [
    /(?<!\/[/*].*)\b\d+\.0*(?!\d)/,
    'is an integer here, and division rounds toward zero. Multiply the other side instead',
  ],
];

const LOG_ADVICE = 'log[N].term or termAt(N) for the term of an entry, and myLastIndex for the length';

export interface Translation {
  text: string;
  /** Returns the position in the source that corresponds to one in `text`. */
  toSource(position: number): number;
}

export function translate(source: string): Translation {
  const growths: { end: number; chars: number }[] = [];
  let chars = 0;
  const text = source.replace(FORMS, (form: string, start: number) => {
    const equivalent = EQUIVALENTS[form] ?? form;
    chars += equivalent.length - form.length;
    growths.push({ end: start + form.length + chars, chars });
    return equivalent;
  });
  return {
    text,
    toSource: (position) => position - (growths.findLast(({ end }) => end <= position)?.chars ?? 0),
  };
}

/** Returns a sentence, with a leading space, that names the accepted form of text that does not parse. */
export function syntaxAdvice(text: string): string {
  const code = text.replace(/\/\/.*|\/\*.*?\*\//g, '');
  const advice = SYNTAX_ADVICE.find(([pattern]) => pattern.test(code))?.[1];
  return advice === undefined ? '' : ` ${advice}`;
}

/** Returns the end of an error about an unknown name, or an empty string if no accepted name resembles it. */
export function nameAdvice(name: string, rule: EditableRule): string {
  const inputs = inputsOf(rule);
  if (/^(log|len|length)$/.test(name) && inputs.includes('myLastIndex')) return `. Write ${LOG_ADVICE}`;
  const plain = name.replaceAll('_', '').toLowerCase();
  const similar = [...inputs, 'min', 'max'].find((input) => input.toLowerCase() === plain);
  if (similar === undefined) return '';
  // In rf.lastLogIndex, the name is the node's own and not the request's.
  const own = similar.startsWith('lastLog')
    ? ` for the candidate's log, or myLast${similar.slice(7)} for the node's own`
    : '';
  return `. Write ${similar}${own}`;
}

export function findPitfalls(text: string): { start: number; end: number; problem: string }[] {
  return PITFALLS.flatMap(([pattern, problem]) => {
    const match = pattern.exec(text);
    return match === null ? [] : { start: match.index, end: match.index + match[0].length, problem };
  });
}
