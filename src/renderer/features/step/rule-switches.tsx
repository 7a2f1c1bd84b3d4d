// The switches of a sandbox's safety rules and extensions.
import { Switch } from 'radix-ui';
import type { ReactNode } from 'react';
import {
  EXTENSIONS,
  hasSwitch,
  initialRules,
  isRuleOn,
  OPTIMIZATIONS,
  SAFETY_RULES,
  type SafetyRule,
  type SandboxRule,
  type SandboxRules,
} from '../../../../engine/protocol/control/stepping.ts';
import { openWhatIf } from '../../actions/what-if-actions.ts';
import { Button } from '../../components/button.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { useActions, useMode, usePanel, useView } from '../../hooks/panel-context.tsx';
import { useOpenLesson } from '../../hooks/use-open-lesson.ts';
import { useIsInChallenge } from '../../hooks/use-step.ts';
import { isEditable } from '../../model/rule-draft.ts';
import { RULE_TEXTS } from '../../model/text/sandbox-rules.ts';
import { RuleSource } from './rule-source.tsx';

const OTHER_EXTENSIONS = EXTENSIONS.filter((rule) => !OPTIMIZATIONS.some((other) => other === rule));

export function RuleSwitches() {
  const rules = useView(({ step }) => step?.rules ?? null);
  const isLocked = useIsInChallenge();
  if (rules === null) return null;
  return (
    <ScrollRegion label="Rules of the sandbox" className="relative min-h-0 flex-1 overflow-y-auto px-3 pb-1">
      <h2 className="font-semibold">
        Safety rules{' '}
        <small className="rule-note">
          {isLocked ? 'Locked during the challenge.' : 'See what each one prevents.'}
        </small>
      </h2>
      {SAFETY_RULES.map((rule) => (
        <SafetySwitch key={rule} rule={rule} rules={rules} isLocked={isLocked} />
      ))}
      <h2 className="mt-1 font-semibold">Extensions</h2>
      {OTHER_EXTENSIONS.map((rule) => (
        <RuleSwitch key={rule} rule={rule} rules={rules} isLocked={isLocked} />
      ))}
      <h2 className="mt-1 font-semibold">Optimizations</h2>
      {OPTIMIZATIONS.map((rule) => (
        <RuleSwitch key={rule} rule={rule} rules={rules} isLocked={isLocked} />
      ))}
    </ScrollRegion>
  );
}

interface RuleSwitchProps {
  rule: SandboxRule;
  rules: SandboxRules;
  isLocked: boolean;
  children?: ReactNode;
}

function SafetySwitch({ rule, rules, isLocked }: RuleSwitchProps & { rule: SafetyRule }) {
  const panel = usePanel();
  const edit = useView(({ step }) => (isEditable(rule) ? step?.edits?.[rule] : undefined));
  const hasLesson = useOpenLesson() !== null;
  const { hasSearch, time } = useMode();
  const canSearch = hasSearch && time !== 'past' && !hasLesson;
  if (!hasSwitch(rule) && edit === undefined) return null;
  return (
    <>
      <RuleSwitch rule={rule} rules={rules} isLocked={isLocked}>
        <RuleSource rule={rule} edit={edit} />
      </RuleSwitch>
      {edit !== undefined || (canSearch && !isRuleOn(rules, rule)) ? (
        <div className="mb-1 flex items-center justify-between gap-2 pl-8">
          <span className="truncate text-warn" title={edit}>
            {edit === undefined ? 'Turned off' : `Replaced by: ${edit}`}
          </span>
          {canSearch ? (
            <Button size="small" onClick={() => void openWhatIf(panel, rule)}>
              Try to break it…
            </Button>
          ) : null}
        </div>
      ) : null}
    </>
  );
}

function RuleSwitch({ rule, rules, isLocked, children }: RuleSwitchProps) {
  const { perform } = useActions();
  const disabled = useMode().time === 'past';
  const { label, source, effect } = RULE_TEXTS[rule];
  return (
    <div className="rule-switch" title={`${effect} Console name: ${rule}`}>
      <Switch.Root
        id={`rule-${rule}`}
        className="switch"
        // A recording lacks the switches that were added after it was made.
        checked={isRuleOn({ ...initialRules(true), ...rules }, rule)}
        disabled={disabled || isLocked || !hasSwitch(rule)}
        onCheckedChange={(isOn) => perform({ type: 'rule', rule, isOn })}
      >
        <Switch.Thumb className="switch-thumb" />
      </Switch.Root>
      <label htmlFor={`rule-${rule}`} className="flex-1 leading-3.5">
        {label}
      </label>
      <span className="rule-note">{source}</span>
      {children}
    </div>
  );
}
