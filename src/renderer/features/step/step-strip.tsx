// The strips above the nodes in step mode: the most important outcome of the last move, and the safety violations.

import { ChevronDown, ShieldAlert } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import type { StepView } from '../../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { Button } from '../../components/button.tsx';
import { InInspector } from '../../components/inspector-slot.tsx';
import { MenuButton } from '../../components/menu.tsx';
import { OutcomeStrip } from '../../components/outcome-strip.tsx';
import { useActionMenu } from '../../components/use-action-menu.tsx';
import { useView } from '../../hooks/panel-context.tsx';
import { useLayout } from '../../hooks/use-layout.ts';
import { useHiddenParts } from '../../hooks/use-open-lesson.ts';
import { sandboxActions } from '../../model/actions/cluster-actions.ts';
import { episodesIn } from '../../model/playback/feed-episodes.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count, listed } from '../../model/text/format.ts';
import { headlineOf } from '../../model/text/headline.ts';
import { messageTitle } from '../../model/text/held-messages.ts';
import { RULE_TEXTS } from '../../model/text/sandbox-rules.ts';
import { liarsIn } from '../../model/why/lying-disks.ts';
import { useLessonHeadline } from './use-lesson-headline.ts';
import { WitnessLanes } from './witness-lanes.tsx';

export function StepStrip({ step, nodes }: { step: StepView; nodes: ClusterView['nodes'] }) {
  const { outcomes, rules, violations } = step;
  const sandboxes = useActionMenu(sandboxActions);
  const isInLesson = useView(({ lesson }) => lesson?.ended === null);
  const isStacked = useLayout() === 'stacked';
  const isScripted = useView(
    ({ lesson }) => lesson?.stop?.ownMoves === 0 && lesson.stop.prompt.kind !== 'challenge',
  );
  // Where a lesson hides the headline, a violation keeps the strip after later moves.
  const hidesHeadline = useHiddenParts().includes('details') || (isStacked && isScripted);
  const [opened, open] = useState<'outcomes' | 'violations' | null>(null);
  const headline = useLessonHeadline(headlineOf(step, nodes), step.moves?.count ?? 0, isInLesson);
  const close = () => open(null);
  const details =
    outcomes.length === 0 || step.action !== undefined ? null : (
      <Button size="small" onClick={() => open('outcomes')}>
        {outcomes.length === 1 ? 'Details' : `All ${count(outcomes.length)} outcomes`}
      </Button>
    );
  return (
    <>
      {headline?.kind === 'violation' || (hidesHeadline && violations.length > 0) ? (
        <ViolationStrip violations={violations}>{details}</ViolationStrip>
      ) : (
        <OutcomeStrip data-testid="step-outcome" data-kind={headline?.kind}>
          <div role="status" className="experiment-words">
            {headline === null ? (
              <>
                <p className="font-semibold">Raft time is stopped.</p>
                <p className="text-dim">
                  {isInLesson
                    ? 'It advances with each step of the lesson.'
                    : 'Choose Time out on a node, then deliver or drop each message.'}
                </p>
              </>
            ) : (
              <p className="step-headline" title={headline.text}>
                <span className="font-semibold">{headline.text}</span>{' '}
                {headline.rule === null ? null : <span className="text-dim">{headline.rule}</span>}
              </p>
            )}
          </div>
          <div className="result-actions">
            {violations.length === 0 ? null : (
              <Button size="small" data-testid="step-violation" onClick={() => open('violations')}>
                <ShieldAlert size={13} className="text-bad" aria-hidden="true" />
                {violations.length === 1 ? '1 violation' : `${count(violations.length)} violations`}
              </Button>
            )}
            {details}
            {rules === null ? (
              <MenuButton label="Open a sandbox" align="end" entries={sandboxes}>
                <Button size="small" title="A temporary cluster in which you can turn off Raft's rules">
                  Open a sandbox <ChevronDown size={12} className="-mx-0.5" />
                </Button>
              </MenuButton>
            ) : null}
          </div>
        </OutcomeStrip>
      )}
      {opened === 'violations' ? <ViolationList violations={violations} onClose={close} /> : null}
      {opened === 'outcomes' ? (
        <InInspector title="Outcomes of the last step" onClose={close}>
          <ol className="selectable grid gap-2.5">
            {outcomes.map(({ message, text, rule }, position) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: the list is replaced as a whole.
              <li key={position}>
                <p className="eyebrow">{message === null ? 'Timeout' : messageTitle(message)}</p>
                <p>{text}</p>
                {rule === null ? null : <p className="text-dim">{rule}</p>}
              </li>
            ))}
          </ol>
        </InInspector>
      ) : null}
    </>
  );
}

export function ViolationStrip({
  violations,
  children,
}: Pick<StepView, 'violations'> & { children?: ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  const latest = violations.at(-1);
  if (latest === undefined) return null;
  return (
    <div className="step-violation" data-region="violation" data-testid="step-violation">
      <ShieldAlert size={16} className="shrink-0 text-bad" aria-hidden="true" />
      <div role="alert" className="min-w-0 flex-1">
        <p className="line-clamp-2 font-semibold text-bad" title={latest.message}>
          Safety violation: {latest.message}
        </p>
        <p className="truncate">
          <Cause {...latest} />
        </p>
      </div>
      <Button size="small" onClick={() => setOpen(true)}>
        {violations.length === 1 ? 'Show violation' : `All ${count(violations.length)} violations`}
      </Button>
      {children}
      {isOpen ? <ViolationList violations={violations} onClose={() => setOpen(false)} /> : null}
    </div>
  );
}

function ViolationList({ violations, onClose }: Pick<StepView, 'violations'> & { onClose: () => void }) {
  return (
    <InInspector title="Safety violations" onClose={onClose}>
      <ol className="selectable grid gap-2.5">
        {violations.map((violation) => (
          <li key={`${violation.rule} ${violation.message}`} className="min-w-0">
            <p className="eyebrow">{violation.rule}</p>
            <p className="text-bad">{violation.message}</p>
            {violation.operations && <WitnessLanes operations={violation.operations} />}
            <p>
              <Cause {...violation} />
            </p>
          </li>
        ))}
      </ol>
    </InInspector>
  );
}

function Cause({ allowedBy, edited = [] }: StepView['violations'][number]): string {
  const liars = useView(({ feed }) => listed(liarsIn(episodesIn(feed)).map(nodeName)));
  if (allowedBy.length === 0 && liars !== '')
    return `Earlier, fsync succeeded without writing on ${liars}. Raft relies on fsync.`;
  if (allowedBy.length === 0) return 'No safety rule was bypassed. The cause is unknown.';
  const cause = (verb: string, rules: typeof allowedBy): string[] => {
    const names = rules.map((rule) => `"${RULE_TEXTS[rule].label}" (${RULE_TEXTS[rule].source})`);
    return names.length === 0 ? [] : [`by ${verb} ${listed(names)}`];
  };
  const off = allowedBy.filter((rule) => !edited.includes(rule));
  return `Allowed ${listed([...cause('turning off', off), ...cause('editing', edited)])}.`;
}
