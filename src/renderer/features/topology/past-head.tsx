// In place of the first button while the past is shown: that it is the past, and what has just happened in it.
import { History } from 'lucide-react';
import { useMemo } from 'react';
import type { FeedItem } from '../../../analysis/model/cluster-view.ts';
import { Button } from '../../components/button.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { isEcho, sentenceOf } from '../../model/text/events.ts';
import { findingWords } from '../../model/text/findings.ts';
import { clockTime, milliseconds } from '../../model/text/format.ts';
import { useSelectedFinding } from '../../store/findings.ts';
import { useCluster, usePanel, useTape, useView } from '../../store/panel-context.tsx';

/** What is older says nothing about the moment. */
const NEWS_MS = 30_000;
/** Items of the feed are out of order by fewer places than this. */
const DISORDER_MAX = 60;

export function PastHead() {
  const { tape } = usePanel();
  const feed = useView((view) => view.feed);
  const at = useCluster(({ pastAt }) => pastAt ?? 0);
  const news = useMemo(() => newestOf(feed), [feed]);
  const hasLive = useTape((state) => state.hasLive);
  const selected = useSelectedFinding();
  const finding = selected?.at === at ? selected : undefined;
  const ageMs = news === undefined ? Number.POSITIVE_INFINITY : Math.max(0, at - news.at);
  return (
    <div className="experiment" data-testid="past" data-tone={finding?.isHint === false ? 'bad' : undefined}>
      {hasLive ? (
        <Button kind="primary" onClick={() => tape.live()}>
          <History size={14} /> Back to live
        </Button>
      ) : null}
      <div className="experiment-words flex items-center justify-between gap-3">
        <p className="experiment-headline">
          {finding !== undefined
            ? findingWords(finding)
            : news === undefined || ageMs > NEWS_MS
              ? `Replay, ${clockTime(at)}`
              : newsWords(news)}
        </p>
        <p className={finding === undefined ? 'shrink-0 text-dim' : 'sr-only'}>
          {finding !== undefined
            ? 'At this moment'
            : ageMs > NEWS_MS
              ? 'No events in the previous 30 s'
              : ageMs < 0.1
                ? 'At this moment'
                : `${milliseconds(ageMs)} earlier`}
        </p>
      </div>
    </div>
  );
}

function newestOf(feed: readonly FeedItem[]): FeedItem | undefined {
  const lately = feed.slice(-DISORDER_MAX).filter((item) => !isEcho(item));
  return lately.sort((left, right) => left.at - right.at).at(-1);
}

function newsWords(item: FeedItem): string {
  const { text } = sentenceOf(item);
  return item.nodeId === null || item.source === 'userAction' ? text : `${nodeName(item.nodeId)}: ${text}`;
}
