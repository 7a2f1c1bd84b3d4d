// Renders one row of the event log: the time, the sentence and "Why?".
import { ChevronRight } from 'lucide-react';
import { showFinding } from '../../actions/show-finding.ts';
import { Explained } from '../../components/term.tsx';
import { usePanel } from '../../hooks/panel-context.tsx';
import { useIsFirstScreen } from '../../hooks/use-first-screen.ts';
import {
  type EpisodeRow,
  type EventRow,
  speakerOf,
  timeOf,
  type ViolationRow,
} from '../../model/text/event-rows.ts';
import { withoutFileOffsets } from '../../model/text/events.ts';
import { clockSeconds, clockTime, count } from '../../model/text/format.ts';
import { explainEvent } from '../../model/why/event-explanation.ts';
import type { Question } from '../../model/why/explanation.ts';

interface IncidentLineProps {
  row: EpisodeRow;
  /** A search also matches the details, which a folded election otherwise omits. */
  isSearchResult: boolean;
  onToggle: () => void;
}

export function IncidentLine({ row, isSearchResult, onToggle }: IncidentLineProps) {
  const { episode, headline, isOpen } = row;
  const isFirstScreen = useIsFirstScreen();
  const [summary = '', ...details] = withoutFileOffsets(headline.text).split('. ');
  // The chevron wraps together with the last word.
  const lastWordAt = summary.lastIndexOf(' ');
  if (isOpen && episode.items.some(({ isAfterGap }) => isAfterGap))
    details.push('Repeated events are omitted');
  return (
    <li className="feed-row" title={headline.text}>
      <Time at={timeOf(episode)} />
      {isFirstScreen ? (
        <span className="min-w-0">
          <Explained text={summary} isRepeated />
        </span>
      ) : (
        <button type="button" aria-expanded={isOpen} className="min-w-0 text-left" onClick={onToggle}>
          {summary.slice(0, lastWordAt + 1)}
          <span className="whitespace-nowrap">
            {summary.slice(lastWordAt + 1)}
            <ChevronRight size={12} className="feed-chevron" aria-hidden="true" />
          </span>
        </button>
      )}
      <WhyButton asked={{ episode, item: null }} />
      {details.length === 0 || (episode.after !== null && !isOpen && !isSearchResult) ? null : (
        <p className="feed-details">{details.join('. ')}.</p>
      )}
    </li>
  );
}

export function EventLine({ row }: { row: EventRow }) {
  const { item, sentence, times, isAtLeast, episode, isNested } = row;
  const name = speakerOf(row);
  return (
    <li className="feed-row" data-nested={isNested} title={sentence.text}>
      <Time at={item.at} />
      <span className="min-w-0">
        {name === null ? null : <span className="font-semibold">{name}: </span>}
        {withoutFileOffsets(sentence.text)}
        {times === 1 ? null : (
          <span className="text-faint"> · {isAtLeast ? 'repeatedly' : `${count(times)} times`}</span>
        )}
      </span>
      <WhyButton asked={{ episode, item }} />
    </li>
  );
}

export function ViolationLine({ row }: { row: ViolationRow }) {
  const panel = usePanel();
  const { at, text, finding } = row;
  return (
    <li className="feed-row">
      <Time at={at} />
      {finding === null ? (
        <span className="min-w-0 font-semibold text-bad">{text}</span>
      ) : (
        <button
          type="button"
          className="min-w-0 text-left font-semibold text-bad"
          onClick={() => void showFinding(panel, finding)}
        >
          {text}
        </button>
      )}
    </li>
  );
}

function Time({ at }: { at: number }) {
  return (
    <time className="text-dim tabular-nums" title={clockTime(at)}>
      {clockSeconds(at)}
    </time>
  );
}

function WhyButton({ asked }: { asked: Question }) {
  const { ui } = usePanel();
  const item = asked.item ?? asked.episode.items.at(-1);
  if (asked.episode.kind === 'other' && (item === undefined || explainEvent(item) === null)) return null;
  return (
    <button
      type="button"
      className="feed-why rounded-sm text-accent hover:underline"
      onClick={() => ui.setState({ why: asked })}
    >
      Why?
    </button>
  );
}
