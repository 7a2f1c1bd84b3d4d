// What happened, step by step, with the time of each step and the rules that were at work.
import { useState } from 'react';
import { useCluster, usePanel } from '../hooks/panel-context.tsx';
import { spanWords } from '../model/text/episodes.ts';
import { clockTime } from '../model/text/format.ts';
import type { Step } from '../model/why/explanation.ts';
import { RULE_TEXTS, ruleLabel, sourceWords } from '../model/why/rule-texts.ts';
import { NodeTag } from './node-tag.tsx';

export function WhySteps({ steps }: { steps: readonly Step[] }) {
  const begin = steps[0]?.at ?? 0;
  /** A rule stands where it is at work first. */
  const isFirst = (rule: string, position: number) =>
    !steps.slice(0, position).some(({ rules }) => rules.includes(rule));
  return (
    <ol className="flex list-decimal flex-col gap-2 pl-5 marker:text-faint">
      {steps.map((step, position) => (
        <WhyStep
          key={`${step.at} ${step.text}`}
          step={step}
          rules={step.rules.filter((rule) => RULE_TEXTS[rule] !== undefined && isFirst(rule, position))}
          isOnly={steps.length === 1}
          time={
            position === 0
              ? clockTime(step.at)
              : step.isOlder
                ? 'started earlier'
                : `+${spanWords(Math.max(0, step.at - begin))}`
          }
        />
      ))}
    </ol>
  );
}

interface WhyStepProps {
  step: Step;
  rules: readonly string[];
  /** Then its rule is what there is to say. */
  isOnly: boolean;
  time: string;
}

function WhyStep({ step, rules, isOnly, time }: WhyStepProps) {
  const { ui } = usePanel();
  const [open, setOpen] = useState(isOnly ? (rules.at(-1) ?? null) : null);
  const { at, nodeId, text, about } = step;
  // A remark of the panel names its node itself.
  const words = text.replace(new RegExp(`^n${nodeId} `), '');
  const since = step.isOlder ? (about?.from ?? at) : at;
  const isToCome = useCluster(({ pastAt }) => pastAt !== null && pastAt < since);
  return (
    <li className={isToCome ? 'text-faint' : undefined}>
      {nodeId === null ? null : (
        <span className="mr-1.5">
          <NodeTag nodeId={nodeId} />
        </span>
      )}
      {about === undefined ? (
        words
      ) : (
        <button
          type="button"
          className="text-left align-top text-accent hover:underline"
          onClick={() => ui.setState({ why: { episode: about, item: null } })}
        >
          {words}
        </button>
      )}
      <span className="mt-0.5 flex flex-wrap items-center gap-1">
        {rules.map((rule) => (
          <button
            key={rule}
            type="button"
            aria-expanded={open === rule}
            className="chip"
            data-tone={open === rule ? 'info' : undefined}
            onClick={() => setOpen(open === rule ? null : rule)}
          >
            {ruleLabel(rule)}
          </button>
        ))}
        <span className="text-small text-faint">{time}</span>
        {isToCome ? <span className="text-small italic">not reached yet</span> : null}
      </span>
      {open === null ? null : <RuleCard rule={open} />}
    </li>
  );
}

function RuleCard({ rule }: { rule: string }) {
  const text = RULE_TEXTS[rule];
  if (text === undefined) return null;
  return (
    <div
      role="note"
      aria-label={`Rule: ${text.name}`}
      className="mt-1 rounded-md border border-line bg-sunken p-2.5"
    >
      <p className="text-text">{text.says}</p>
      <p className="mt-1 text-small text-faint">{sourceWords(text)}</p>
    </div>
  );
}
