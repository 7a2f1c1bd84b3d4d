// The What if panel: changes a safety rule, searches for a schedule that breaks it, and plays that schedule.
import { ChevronDown, Undo2, X } from 'lucide-react';
import { Switch } from 'radix-ui';
import { type RefObject, useEffect, useRef } from 'react';
import { useShallow } from 'zustand/react/shallow';
import {
  DEFAULT_RULES,
  hasSwitch,
  isRuleOn,
  SAFETY_RULES,
  type SafetyRule,
} from '../../../../engine/protocol/control/stepping.ts';
import { findRuleError } from '../../../sandbox/rule-language/compile-rule.ts';
import type { WhatIfProgress } from '../../../shared/what-if/report.ts';
import { playUndone } from '../../actions/play.ts';
import { focusInPage, scrollInPage } from '../../browser/host-page.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { Button, dropSecondClick, IconButton } from '../../components/button.tsx';
import { MenuButton } from '../../components/menu.tsx';
import { usePanel, useView } from '../../hooks/panel-context.tsx';
import {
  changedRules,
  initialDraft,
  isEditable,
  type RuleDraft,
  type RuleSettings,
  settingsKey,
  withDraft,
} from '../../model/rule-draft.ts';
import { count, listed } from '../../model/text/format.ts';
import { RULE_TEXTS } from '../../model/text/sandbox-rules.ts';
import { pause } from '../../store/play-store.ts';
import { useWhatIf } from '../../store/what-if-store.ts';
import { RuleEditor } from './rule-editor.tsx';
import { restoreSandbox, showSchedule, watchForNewMoves } from './show-schedule.ts';
import { useSearch } from './use-search.ts';
import { VerdictCard } from './verdict-card.tsx';
import { closeWhatIf, hideWhatIf } from './what-if-button.tsx';

export function WhatIfPanel() {
  const panel = usePanel();
  const { rule, drafts, loaded, report: latest } = useWhatIf();
  const rules = useView(useShallow(({ step }) => step?.rules ?? DEFAULT_RULES));
  const edits = useView(useShallow(({ step }) => step?.edits ?? {}));
  const base = loaded?.base ?? { rules, edits };
  const draft = drafts[rule] ?? initialDraft({ rules, edits }, rule);
  const settings = withDraft(base, rule, draft);
  const error = draft.isOn && isEditable(rule) ? findRuleError(rule, draft.source) : null;
  const report = latest !== null && settingsKey(latest.request) === settingsKey(settings) ? latest : null;
  const { status, start, cancel } = useSearch(settings);
  const isRunning = status.kind === 'running';
  const change = (changes: Partial<RuleDraft>): void =>
    useWhatIf.setState({ drafts: { ...drafts, [rule]: { ...draft, ...changes } } });
  const search = async (): Promise<void> => {
    if (error !== null) return;
    pause();
    // The draft must not follow the sandbox, whose rule changes with the slider.
    change({});
    const found = await start((report?.request.seed ?? 0) + 1);
    if (found === null) return;
    useWhatIf.setState({ report: found });
    if (found.verdict !== 'nothingFound')
      await showSchedule(panel, { link: found.link, position: found.setupMoves }, base, 'play');
  };
  const apply = async (): Promise<void> => {
    pause();
    const expression = settings.edits[rule];
    const command = { type: 'rule', rule, isOn: draft.isOn } as const;
    if (await panel.actions.perform(expression === undefined ? command : { ...command, expression }))
      hideWhatIf();
  };
  const isApplied = settingsKey(withDraft({ rules, edits }, rule, draft)) === settingsKey({ rules, edits });
  return (
    <aside
      ref={useMountAction()}
      className="what-if"
      aria-label="What if?"
      tabIndex={-1}
      data-testid="what-if"
    >
      <Header />
      <RuleChoice rule={rule} isOn={draft.isOn} onSwitch={(isOn) => change({ isOn })} />
      {draft.isOn && isEditable(rule) ? (
        <RuleEditor
          rule={rule}
          source={draft.source}
          error={error}
          onChange={(source) => change({ source })}
          onSubmit={() => void search()}
        />
      ) : (
        <p>
          {RULE_TEXTS[rule].effect} {isEditable(rule) ? 'Turn it on to edit it.' : 'It cannot be edited.'}
        </p>
      )}
      <OtherChanges settings={settings} rule={rule} />
      <div className="what-if-row" onClickCapture={dropSecondClick}>
        <Button
          kind={isRunning || report !== null ? 'plain' : 'primary'}
          className="flex-1"
          disabled={error !== null}
          onClick={isRunning ? cancel : () => void search()}
        >
          {isRunning ? 'Cancel' : report === null ? 'Try to break it' : 'Try another seed'}
        </Button>
        <Button
          title="Use this rule in the sandbox, and make the moves yourself"
          disabled={error !== null || isApplied}
          onClick={() => void apply()}
        >
          Apply to sandbox
        </Button>
      </div>
      {isRunning ? <Progress progress={status.progress} /> : null}
      <div className="grid gap-2" aria-live="polite">
        {status.kind === 'failed' ? (
          <p className="what-if-card selectable text-bad">No verdict. {status.message}</p>
        ) : null}
        {report === null || isRunning ? null : <VerdictCard report={report} base={base} />}
      </div>
      {report === null && status.kind === 'idle' ? (
        <p className="what-if-note">
          Change a rule of Raft. Quorumlab searches random schedules of timeouts, writes and faults, and plays
          a short one in which the cluster violates safety or stops making progress.
        </p>
      ) : null}
    </aside>
  );
}

/** Performs `onMount`, and returns the ref of the panel's element. */
function useMountAction(): RefObject<HTMLElement | null> {
  const panel = usePanel();
  const element = useRef<HTMLElement>(null);
  useEffect(() => {
    const { onMount } = useWhatIf.getState();
    if (onMount === null) return;
    useWhatIf.setState({ onMount: null });
    if (onMount === 'focus') {
      focusInPage(element.current);
      return scrollInPage(element.current);
    }
    const verdict = element.current?.querySelector<HTMLElement>('[data-verdict]');
    focusInPage(verdict ?? element.current);
    // In a low window, the verdict starts in the middle of the panel.
    if (verdict) element.current?.scrollTo({ top: verdict.offsetTop - element.current.clientHeight / 2 });
    watchForNewMoves(panel);
    if (onMount === 'play') void playUndone(panel);
  }, [panel]);
  return element;
}

function Header() {
  const panel = usePanel();
  const hasSaved = useWhatIf(({ saved }) => saved.length > 0);
  return (
    <header className="what-if-row">
      <h2 className="mr-auto">What if?</h2>
      {hasSaved ? (
        <Button size="small" onClick={() => void restoreSandbox(panel)}>
          <Undo2 size={12} /> Back to my moves
        </Button>
      ) : (
        <ActionButton
          size="small"
          title="Delete the sandbox and return to your cluster"
          command={{ type: 'sandboxClose' }}
        >
          Close sandbox
        </ActionButton>
      )}
      <IconButton name="Close What if" icon={<X size={14} />} onClick={() => void closeWhatIf(panel)} />
    </header>
  );
}

function RuleChoice({
  rule,
  isOn,
  onSwitch,
}: {
  rule: SafetyRule;
  isOn: boolean;
  onSwitch: (isOn: boolean) => void;
}) {
  const { label, source } = RULE_TEXTS[rule];
  return (
    <div className="flex items-center gap-1.5">
      <MenuButton
        label="Safety rules"
        entries={SAFETY_RULES.map((each) => ({
          kind: 'item',
          label: RULE_TEXTS[each].label,
          hint: RULE_TEXTS[each].source,
          onSelect: () => useWhatIf.setState({ rule: each }),
        }))}
      >
        <Button className="mr-auto min-w-0 shrink" data-testid="rule-choice">
          <span className="truncate">
            {label} ({source})
          </span>
          <ChevronDown size={12} className="-mx-0.5 shrink-0" />
        </Button>
      </MenuButton>
      <label
        htmlFor="what-if-switch"
        hidden={!hasSwitch(rule)}
        className="w-5 shrink-0 whitespace-nowrap text-dim"
      >
        {isOn ? 'On' : 'Off'}
      </label>
      <Switch.Root
        id="what-if-switch"
        hidden={!hasSwitch(rule)}
        className="switch shrink-0"
        aria-label={label}
        checked={isOn}
        onCheckedChange={onSwitch}
      >
        <Switch.Thumb className="switch-thumb" />
      </Switch.Root>
    </div>
  );
}

function OtherChanges({ settings, rule }: { settings: RuleSettings; rule: SafetyRule }) {
  const { rules, edits } = settings;
  const names = changedRules(settings)
    .filter((each) => each !== rule)
    .map(
      (each) =>
        `${RULE_TEXTS[each].label} (${each in edits ? 'edited' : isRuleOn(rules, each) ? 'on' : 'off'})`,
    );
  return names.length === 0 ? null : (
    <p className="text-warn">The search includes your other changes: {listed(names)}.</p>
  );
}

function Progress({ progress }: { progress: WhatIfProgress | null }) {
  const { phase, moves, budgetMoves } = progress ?? { phase: 'starting', moves: 0, budgetMoves: 1 };
  const texts = {
    starting: 'Starting the search…',
    searching: `Searched ${count(moves)} of ${count(budgetMoves)} moves`,
    shrinking: 'Shortening a schedule…',
    confirming: 'Confirming the schedule in a sandbox…',
  };
  return (
    <div className="what-if-card">
      <p className="tabular-nums">{texts[phase]}</p>
      <progress
        className="file-progress w-full"
        aria-label="Searched moves"
        max={budgetMoves}
        value={moves}
      />
    </div>
  );
}
