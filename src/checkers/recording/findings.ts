// Collects the first violation of each rule and the first hint of each kind, and counts the later ones.
import type { Breach, Moment } from '../messages/facts.ts';
import { type Finding, type Hint, type HintId, isHintId } from './rules.ts';

/** Puts the witnesses of a breach in order. The last one gives its time. */
export function describeBreach({ node, index, witnesses, message, details }: Breach): Omit<Finding, 'rule'> {
  const moments = witnesses
    .filter((at): at is Moment => at != null)
    .sort((left, right) => left.order - right.order);
  const lines = [...new Set(moments.map(({ line }) => line))];
  return {
    witnesses: lines,
    message,
    node: node.name,
    at: moments.at(-1)?.t ?? 0,
    count: 1,
    details,
    ...(index !== undefined && { index }),
  };
}

export class Findings {
  readonly violations: Finding[] = [];
  readonly hints: Hint[] = [];

  /** Returns the finding if it is the first of its rule. */
  add(finding: Finding): Finding | null {
    if (this.violations.some(({ rule }) => rule === finding.rule)) return null;
    this.violations.push(finding);
    return finding;
  }

  /** Like `add`, and counts a later violation in the first one. */
  addCounted(finding: Finding): Finding | null {
    const known = this.violations.find(({ rule }) => rule === finding.rule);
    if (known !== undefined) known.count = (known.count ?? 1) + 1;
    return this.add(finding);
  }

  addHint(rule: HintId, hint: Omit<Finding, 'rule'>): void {
    if (!this.hints.some((known) => known.rule === rule)) this.hints.push({ rule, ...hint });
  }

  /** Returns a finding if the breach is the first violation of its rule. */
  addBreach(breach: Breach): Finding | null {
    const { rule } = breach;
    const known = (isHintId(rule) ? this.hints : this.violations).find((found) => found.rule === rule);
    if (known !== undefined) {
      // A finding from saved state has no count. If it describes the same event, the messages explain it better.
      if (known.count === undefined && known.message === breach.message) {
        const { witnesses, details } = describeBreach(breach);
        Object.assign(known, { witnesses, details, count: 0 });
      }
      known.count = (known.count ?? 1) + 1;
      return null;
    }
    if (!isHintId(rule)) return this.add({ rule, ...describeBreach(breach) });
    this.addHint(rule, describeBreach(breach));
    return null;
  }
}
