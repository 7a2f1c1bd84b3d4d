// Turns the evaluation of an edited rule into text.
import type { RuleDecision } from './stepping.ts';

/** Returns sentences such as `Edited rule: lastLogIndex >= myLastIndex is true (1 >= 1).` */
export function decisionText({ conditions, result, paperResult }: RuleDecision): string {
  const clauses = conditions.map(({ expression, values, result: value }) => {
    if (expression === String(value)) return `the result is ${value}`;
    return `${expression} is ${value}${values === expression || values === String(value) ? '' : ` (${values})`}`;
  });
  const contrast = result === paperResult ? '' : ` The paper's rule returns ${paperResult}.`;
  return `Edited rule: ${clauses.join(', then ')}.${contrast}`;
}
