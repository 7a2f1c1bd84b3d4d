// what-if: searches for a schedule that breaks a changed rule. The code for it is loaded only when the command is used.
import { Argument, type Command } from 'commander';
import { SAFETY_RULES, type SafetyRule } from '../../../engine/protocol/control/stepping.ts';
import { SEARCH_SEED_MAX } from '../../shared/what-if/report.ts';
import { integer } from '../common/client-options.ts';
import type { WhatIfFlags } from './what-if.ts';

export function addWhatIf(program: Command): void {
  program
    .command('what-if')
    .description('change a rule of Raft and search for a counterexample')
    .addArgument(new Argument('<rule>', 'the safety rule to change').choices(SAFETY_RULES))
    .argument(
      '[expression]',
      'your version of the rule, in quotes; omit it to turn off a rule that has a switch',
    )
    .option('-o, --out <file>', 'write the counterexample as a lesson')
    .option('--seed <n>', 'random seed of the search', integer(0, SEARCH_SEED_MAX), 1)
    .option('--json', 'print the result as JSON')
    .addHelpText(
      'after',
      `
The search simulates clusters of 3, 4 and 5 nodes, and confirms a finding in a sandbox. See docs/guides/what-if.md
for the inputs of each rule.

Examples:
  quorumlab what-if current-term-commit --out figure-8.lesson.yaml
  quorumlab what-if election-restriction 'lastLogIndex >= myLastIndex'

Exit codes:
  0  the verdict is nothingFound, which is not a proof
  1  the verdict is unsafe or stuck
  2  the rule or an option is invalid, or the lesson could not be written
  3  no verdict, because the sandbox did not confirm the finding`,
    )
    .action(async (rule: SafetyRule, expression: string | undefined, flags: WhatIfFlags) => {
      const { whatIf } = await import('./what-if.ts');
      await whatIf(rule, expression, flags);
    });
}
