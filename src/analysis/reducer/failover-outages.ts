// Gives each failover the length of the outage that includes it, so that every view shows the result's figure.
import { type ClusterView, type FailoverGap, type FeedItem, outageMsOf } from '../model/cluster-view.ts';
import type { Outage } from '../model/fault-result.ts';

type Parts = Pick<ClusterView, 'failovers' | 'feed'>;

/** Returns the same lists if no length has changed. */
export function withOutageLengths({
  failovers,
  feed,
  outages = [],
}: Parts & Pick<ClusterView, 'outages'>): Parts {
  const measured = failovers.map((gap) => withOutage(gap, outages));
  const isSame = measured.every((gap, position) => gap === failovers[position]);
  const update = (item: FeedItem): FeedItem => {
    if (item.source !== 'failover') return item;
    const failover = withOutage(item.failover, outages);
    return failover === item.failover ? item : { ...item, failover };
  };
  return isSame ? { failovers, feed } : { failovers: measured, feed: feed.map(update) };
}

/** A read can end a failover while writes still wait, and one outage can include several failovers. */
function withOutage(gap: FailoverGap, outages: readonly Outage[]): FailoverGap {
  const { lastAcknowledgedAt: from, firstAcknowledgedAt: to } = gap;
  if (to === null) return gap;
  const during = outages.filter((outage) => outage.from < to && from < (outage.to ?? Infinity));
  const [first, last] = [during[0], during.at(-1)];
  if (first === undefined || last === undefined) return gap;
  const totalMs = during.reduce((sum, outage) => sum + ((outage.to ?? 0) - outage.from), 0);
  const outageMs =
    last.to === null ? null : Math.max(0, first.from - from) + totalMs + Math.max(0, to - last.to);
  return outageMs === outageMsOf(gap) ? gap : { ...gap, outageMs };
}
