// The events tab: what happened, by what it belongs to, in plain words. Follows the newest until someone scrolls back.
import { useVirtualizer } from '@tanstack/react-virtual';
import { ArrowDownToLine, ChevronRight, ListFilter, ScrollText } from 'lucide-react';
import { useEffect, useMemo, useRef, useState } from 'react';
import type { FeedItem } from '../../../../engine/analysis/model/cluster-view.ts';
import { Button } from '../../components/button.tsx';
import { emptiedByEscape } from '../../components/emptied-by-escape.ts';
import { EmptyState } from '../../components/empty-state.tsx';
import { Moment } from '../../components/moment.tsx';
import { NodeTag } from '../../components/node-tag.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { episodesIn } from '../../model/playback/feed-episodes.ts';
import type { EventKind, Sentence } from '../../model/text/events.ts';
import { count } from '../../model/text/format.ts';
import { explainEvent } from '../../model/why/event-explanation.ts';
import type { Question } from '../../model/why/explanation.ts';
import { useInterface, usePanel, useView } from '../../store/panel-context.tsx';
import { type EpisodeRow, type EventRow, type Row, rowsOf } from './event-rows.ts';

const ROW_PX = 24;

const KINDS: readonly { kind: EventKind; label: string }[] = [
  { kind: 'election', label: 'Elections' },
  { kind: 'members', label: 'Members' },
  { kind: 'vote', label: 'Votes' },
  { kind: 'log', label: 'Log' },
  { kind: 'process', label: 'Processes' },
  { kind: 'fault', label: 'Faults' },
  { kind: 'you', label: 'Actions' },
];

export function EventsPanel() {
  const live = useView((view) => view.feed);
  const dropped = useView((view) => view.dropped);
  const hidden = useInterface((state) => state.hiddenKinds);
  const [search, setSearch] = useState('');
  /** The feed as it was when someone began to read back; null while it follows. */
  const [held, setHeld] = useState<readonly FeedItem[] | null>(null);
  const { cluster } = usePanel();
  // The moment that is shown is the last one of the list.
  useEffect(() => cluster.onJump(() => setHeld(null)), [cluster]);
  const clusterId = useView((view) => view.clusterId);
  // biome-ignore lint/correctness/useExhaustiveDependencies: what was held was of a cluster that is deleted.
  useEffect(() => setHeld(null), [clusterId]);
  const feed = held ?? live;
  const [unfolded, setUnfolded] = useState<ReadonlySet<number>>(new Set());
  const rows = useMemo(
    () => rowsOf(episodesIn(feed), { hidden, search, unfolded }),
    [feed, hidden, search, unfolded],
  );
  const newest = live.at(-1)?.id ?? 0;
  const missed = held === null ? 0 : newest - (held.at(-1)?.id ?? 0);
  return (
    <div className="flex h-full flex-col bg-sunken">
      <Filters search={search} onSearch={setSearch} dropped={dropped} />
      {rows.length === 0 ? (
        <EmptyState
          icon={<ScrollText size={20} />}
          title={live.length === 0 ? 'Nothing has happened yet' : 'No event fits the filter'}
        >
          {live.length === 0 ? 'Elections, votes, deaths and faults appear here as they happen.' : undefined}
        </EmptyState>
      ) : (
        <Feed
          rows={rows}
          follows={held === null}
          onHold={() => setHeld((old) => old ?? live)}
          onFollow={() => setHeld(null)}
          onFold={(id) => setUnfolded((old) => toggled(old, id))}
        />
      )}
      {held === null ? null : (
        <div className="absolute right-20 bottom-4">
          <Button kind="primary" onClick={() => setHeld(null)}>
            <ArrowDownToLine size={13} /> {missed > 0 ? `${count(missed)} new, follow` : 'Follow'}
          </Button>
        </div>
      )}
    </div>
  );
}

function toggled(ids: ReadonlySet<number>, id: number): ReadonlySet<number> {
  const next = new Set(ids);
  if (!next.delete(id)) next.add(id);
  return next;
}

function Filters(props: { search: string; onSearch: (search: string) => void; dropped: number }) {
  const { ui } = usePanel();
  const hidden = useInterface((state) => state.hiddenKinds);
  return (
    <div className="flex h-9 shrink-0 items-center gap-1 border-b border-line px-3 text-small">
      <label className="relative mr-2 flex items-center">
        <ListFilter size={13} className="absolute left-2 text-faint" aria-hidden="true" />
        <input
          className="field w-44 pl-7"
          placeholder="Filter, e.g. n2 or E3"
          aria-label="Filter events"
          maxLength={1000}
          value={props.search}
          onChange={(event) => props.onSearch(event.target.value)}
          {...emptiedByEscape(props.search, props.onSearch)}
        />
      </label>
      {KINDS.map(({ kind, label }) => {
        const shown = !hidden.includes(kind);
        return (
          <button
            key={kind}
            type="button"
            aria-pressed={shown}
            className={`h-6 rounded-full px-2.5 ${shown ? 'bg-hover text-text' : 'text-faint line-through decoration-1 hover:text-text'}`}
            onClick={() =>
              ui.setState({
                hiddenKinds: shown ? [...hidden, kind] : hidden.filter((other) => other !== kind),
              })
            }
          >
            {label}
          </button>
        );
      })}
      {props.dropped > 0 ? (
        <span className="ml-auto text-warn" title="They came faster than the window could take them">
          {count(props.dropped)} items dropped
        </span>
      ) : null}
    </div>
  );
}

interface FeedProps {
  rows: readonly Row[];
  follows: boolean;
  onHold: () => void;
  onFollow: () => void;
  /** Folds or unfolds an episode. */
  onFold: (id: number) => void;
}

function Feed({ rows, follows, onHold, onFollow, onFold }: FeedProps) {
  const scroller = useRef<HTMLElement>(null);
  const lastTop = useRef(0);
  const virtual = useVirtualizer({
    count: rows.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_PX,
    overscan: 12,
    getItemKey: (position) => keyOf(rows[position]) ?? position,
  });
  const height = virtual.scrollRect?.height ?? 0;
  useEffect(() => {
    const element = scroller.current;
    if (follows && element !== null && rows.length > 0) element.scrollTop = rows.length * ROW_PX + height;
  }, [follows, rows, height]);
  return (
    <ScrollRegion
      ref={scroller}
      className="selectable min-h-0 flex-1 overflow-y-auto"
      data-testid="events"
      label="Events"
      onScroll={(event) => {
        const { scrollTop, scrollHeight, clientHeight } = event.currentTarget;
        const atEnd = scrollHeight - scrollTop - clientHeight < ROW_PX * 1.5;
        // Away from the end without having moved up: rows came faster than the list followed them.
        const movedUp = scrollTop < lastTop.current;
        lastTop.current = scrollTop;
        if (atEnd && !follows) onFollow();
        else if (!atEnd && follows && movedUp) onHold();
      }}
    >
      <ol className="relative" style={{ height: virtual.getTotalSize() }}>
        {virtual.getVirtualItems().map((place) => {
          const row = rows[place.index];
          if (row === undefined) return null;
          return row.type === 'event' ? (
            <FeedRow key={place.key} row={row} top={place.start} />
          ) : (
            <GroupRow key={place.key} row={row} top={place.start} onFold={onFold} />
          );
        })}
      </ol>
    </ScrollRegion>
  );
}

const TONES: Record<Sentence['tone'], string> = {
  plain: '',
  good: 'text-good',
  warn: 'text-warn',
  bad: 'text-bad',
};

function keyOf(row: Row | undefined): string | undefined {
  return row?.type === 'event' ? `event ${row.item.id}` : row && `episode ${row.episode.id}`;
}

const EPISODE_WORDS = {
  ...{ election: 'Election', outage: 'Process', fault: 'Fault', members: 'Members', other: '' },
};

function GroupRow({ row, top, onFold }: { row: EpisodeRow; top: number; onFold: (id: number) => void }) {
  const { episode, headline, isOpen } = row;
  return (
    <li className="feed-row" style={{ transform: `translateY(${top}px)` }} title={headline.text}>
      <Moment at={episode.from} />
      <button
        type="button"
        aria-expanded={isOpen}
        className="col-span-2 flex min-w-0 items-center gap-1 text-left"
        onClick={() => onFold(episode.id)}
      >
        <ChevronRight
          size={13}
          className={`shrink-0 text-faint ${isOpen ? 'rotate-90' : ''}`}
          aria-hidden="true"
        />
        <span className="w-16 shrink-0 text-dim">{EPISODE_WORDS[episode.kind]}</span>
        <span className={`truncate font-medium ${TONES[headline.tone]}`}>{headline.text}</span>
        {isOpen && episode.items.some(({ isAfterGap }) => isAfterGap) ? (
          <span className="shrink-0 text-faint">· repeats left out</span>
        ) : null}
      </button>
      <Why asked={{ episode, item: null }} />
    </li>
  );
}

function FeedRow({ row, top }: { row: EventRow; top: number }) {
  const { item, sentence, times, isAtLeast, episode } = row;
  return (
    <li className="feed-row" style={{ transform: `translateY(${top}px)` }} title={sentence.text}>
      <Moment at={item.at} />
      <span className="max-w-40 truncate pl-[17px]">
        {item.nodeId === null ? (
          <span className="text-faint">
            {item.source !== 'userAction' ? 'clients' : item.isFault ? 'cluster' : 'panel'}
          </span>
        ) : (
          <NodeTag nodeId={item.nodeId} />
        )}
      </span>
      <span className={`truncate ${TONES[sentence.tone]}`}>
        {sentence.text}
        {times === 1 ? null : (
          <span className="text-faint"> · {isAtLeast ? 'again and again' : `${count(times)} times`}</span>
        )}
      </span>
      <Why asked={{ episode, item }} rule={sentence.rule} />
    </li>
  );
}

function Why({ asked, rule = null }: { asked: Question; rule?: string | null }) {
  const { ui } = usePanel();
  const isOpen = useInterface(({ why }) => why?.item === asked.item && why?.episode.id === asked.episode.id);
  const item = asked.item ?? asked.episode.items.at(-1);
  if (asked.episode.kind === 'other' && (item === undefined || explainEvent(item) === null)) return null;
  return (
    <span className="flex items-center gap-1.5 text-small">
      {rule === null ? null : <span className="font-mono text-faint">{rule}</span>}
      <button
        type="button"
        aria-pressed={isOpen}
        className={`rounded-sm px-1 ${isOpen ? 'bg-hover text-text' : 'text-accent hover:underline'}`}
        onClick={() => ui.setState({ why: isOpen ? null : asked })}
      >
        Why?
      </button>
    </span>
  );
}
