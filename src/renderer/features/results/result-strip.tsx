// The strip above the nodes. It shows the outcome of the last fault, or else the cluster's state, and the next step.
import { CircleAlert, CircleCheck, TriangleAlert, X } from 'lucide-react';
import { type MouseEvent, useEffect, useState } from 'react';
import { type ClusterView, outagesOf } from '../../../analysis/model/cluster-view.ts';
import { hasDiskFiles } from '../../../shared/mode.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { Button, IconButton } from '../../components/button.tsx';
import { useNow } from '../../components/use-now.ts';
import { episodesIn } from '../../model/playback/feed-episodes.ts';
import { showOnDisk } from '../../store/interface-store.ts';
import { useInterface, useMode, usePanel } from '../../store/panel-context.tsx';
import { ElectionRow, WhyLink } from './election-row.tsx';
import { stripOf } from './strip-content.ts';
import type { Figure } from './verdict-text.ts';

const ICONS = { plain: null, good: CircleCheck, warn: TriangleAlert, bad: CircleAlert, loss: CircleAlert };
/** The smallest strip has room for about this many characters above its footer. */
const STORY_CHARS_MAX = 150;

export function ResultStrip({ view }: { view: ClusterView }) {
  const { ui } = usePanel();
  const dismissed = useInterface((state) => state.dismissedResult);
  const now = useNow(250, view.failovers.at(-1)?.gapMs === null || outagesOf(view).at(-1)?.to === null);
  const strip = stripOf(view, dismissed, Math.max(now, view.at));
  const { kind, key, tone, headline, story, figures, remedies, gap } = strip;
  const onDisk = hasDiskFiles(useMode()) ? strip.onDisk : null;
  const abortReason = useAbortReason(view);
  const warning = strip.warning ?? (abortReason && `The failover test did not finish. ${abortReason}`);
  const hasElection = warning === null && gap !== undefined && gap.firstAcknowledgedAt !== null;
  const Icon = ICONS[tone];
  const partition =
    kind === 'partition' && episodesIn(view.feed).findLast(({ linkTroubles }) => linkTroubles.length > 0);
  return (
    <div
      className="experiment result"
      tabIndex={-1}
      data-testid="experiment"
      data-kind={kind}
      data-tone={tone}
    >
      <div className="result-main">
        <div className="fault-words">
          <div className="fault-head">
            {Icon && <Icon size={15} aria-hidden="true" />}
            <p role="status" className="experiment-headline truncate" title={headline}>
              {headline}
            </p>
            {tone === 'good' ? <span className="fault-ended">Recovered</span> : null}
            {remedies.map(({ label, command }, position) =>
              command.type === 'heal' ? (
                <span key={label} className="ml-1.5 flex-none text-small" data-no-image>
                  Choose <b>{label}</b> above
                </span>
              ) : (
                <ActionButton
                  key={label}
                  command={command}
                  kind={position === 0 && kind !== 'progress' ? 'primary' : 'plain'}
                  size="small"
                  data-no-image
                  aria-label={kind === 'progress' ? label : `Next step: ${label}`}
                  onClickCapture={guardRemedy}
                >
                  {label}
                </ActionButton>
              ),
            )}
          </div>
          <p className="fault-story" data-testid="fault-story" title={story.join(' ')}>
            {newest(story)}
          </p>
        </div>
        {figures.length === 0 ? null : <Figures figures={figures} />}
        {partition ? <WhyLink episode={partition} label="Why?" /> : null}
        <div className="flex flex-none flex-col gap-1 empty:hidden">
          {onDisk && (
            <Button
              size="small"
              aria-label="Show on disk"
              data-no-image
              onClick={() => showOnDisk(ui, onDisk.nodeId, onDisk.anchor)}
            >
              On disk
            </Button>
          )}
        </div>
        {key === undefined ? null : (
          <IconButton
            data-no-image
            name="Dismiss the result"
            icon={<X size={14} />}
            onClick={() => ui.setState({ dismissedResult: key })}
          />
        )}
      </div>
      {warning === null ? (
        hasElection && <ElectionRow view={view} gap={gap} />
      ) : (
        <p className="result-footer text-bad" title={warning}>
          <span className="truncate">{warning}</span>
        </p>
      )}
    </div>
  );
}

function guardRemedy(event: MouseEvent<HTMLElement>): void {
  // The second click of a double click would hit the next remedy.
  if (event.detail > 1) event.stopPropagation();
  // The button disappears with its fault, so the strip takes the keyboard focus.
  if (event.detail === 0) event.currentTarget.closest<HTMLElement>('.experiment')?.focus();
}

/** Joins the sentences, and omits the oldest ones that do not fit. */
function newest(sentences: readonly string[]): string {
  const first = sentences.findIndex((_, start) => sentences.slice(start).join(' ').length <= STORY_CHARS_MAX);
  return `${first === 0 || sentences.length < 2 ? '' : '… '}${sentences.slice(first).join(' ')}`;
}

function Figures({ figures }: { figures: readonly Figure[] }) {
  return (
    <dl className="result-figures fault-verdict">
      {figures.map(({ label, value, note, tone }) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd data-tone={tone}>
            {value} <small>{note}</small>
          </dd>
        </div>
      ))}
    </dl>
  );
}

const ABORT_NOTICE_MS = 10_000;

/** Returns the reason for some seconds after a failover test has been aborted. */
function useAbortReason({ experiment }: ClusterView): string | null {
  const why = experiment?.stage === 'stopped' ? experiment.why : null;
  const [expired, setExpired] = useState(why);
  useEffect(() => {
    if (why === null) return setExpired(null);
    const timer = setTimeout(() => setExpired(why), ABORT_NOTICE_MS);
    return () => clearTimeout(timer);
  }, [why]);
  return why === expired ? null : why;
}
