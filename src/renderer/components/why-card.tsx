// Answers one question in the inspector: what happened, with its figures, what would have come of something else, what
// clients saw, and the rules behind it.

import { type ReactNode, useRef } from 'react';
import { useShallow } from 'zustand/react/shallow';
import { type CatchUpForecast, snapshotNeeds } from '../../analysis/model/catch-up.ts';
import type { FeedItem } from '../../analysis/model/cluster-view.ts';
import type { Episode } from '../../analysis/timeline/episodes.ts';
import { useCluster, useIsSimulated, usePanel, useTape, useView } from '../hooks/panel-context.tsx';
import { episodesIn } from '../model/playback/feed-episodes.ts';
import { headlineOf } from '../model/text/episodes.ts';
import { describeObstacle } from '../model/text/obstacle.ts';
import { explain } from '../model/why/explain.ts';
import { type Explanation, type Question, timingKnownSince } from '../model/why/explanation.ts';
import { WhySteps } from './why-steps.tsx';

export function WhyCard({ asked }: { asked: Question }) {
  const { episode, explanation } = useAnswer(asked);
  if (explanation === null) return null;
  const { question, answer, steps, otherwise, clients } = explanation;
  return (
    <article aria-label={question} data-testid="why" className="selectable flex flex-col gap-4 px-4 py-3">
      <header>
        <h2 className="text-title font-semibold break-words">{question}</h2>
        {answer === null ? null : <p className="mt-1 text-dim">{answer}</p>}
      </header>
      <Part title="What happened">
        <WhySteps steps={steps} />
      </Part>
      {otherwise === null ? null : <Part title={otherwise.title}>{otherwise.text}</Part>}
      {clients === null ? null : <Part title="Effect on clients">{clients}</Part>}
      {asked.item === null || episode.kind === 'other' ? null : <Whole episode={episode} />}
    </article>
  );
}

/** Updated while the episode grows. It tells what was known at the latest moment that was shown since it was asked. */
function useAnswer(asked: Question): { episode: Episode; explanation: Explanation | null } {
  const at = useCluster(({ pastAt }) => pastAt ?? Number.POSITIVE_INFINITY);
  const feed = useView((view) => view.feed);
  const knownSince = useView(timingKnownSince);
  const standstill = useView(useShallow(describeObstacle));
  // As JSON, equal forecasts cause no render.
  const needs: CatchUpForecast[] = JSON.parse(useView((view) => JSON.stringify(snapshotNeeds(view))));
  const judged = useView((view) => view.judgement?.broken ?? null);
  const broken = useTape(({ recording }) => recording?.broken) ?? judged;
  const last = useRef<{ asked: Question; at: number; episode: Episode; explanation: Explanation | null }>(
    null,
  );
  const isSimulated = useIsSimulated();
  const episodes = episodesIn(feed);
  const same = episodes.filter((other) => isSame(other, asked.episode));
  // One episode may end in the moment in which the next begins.
  const episode =
    same.find(({ items }) => isAlike(items[0], asked.episode.items[0])) ?? same[0] ?? asked.episode;
  const kept = last.current?.asked === asked ? last.current : null;
  if (kept !== null && at < kept.at) return kept;
  const explanation = explain(
    { ...asked, episode },
    { episodes, standstill, broken, isSimulated, timingKnownSince: knownSince, snapshotNeeds: needs },
  );
  last.current = { asked, at, episode, explanation };
  return last.current;
}

/** Compares by content, because the same items may have other ids on the tape. */
function isSame(left: Episode, right: Episode): boolean {
  const [first] = right.items;
  // On a tape without times everything happens at once.
  if (left.after !== null && right.after !== null && left.after.term !== right.after.term) return false;
  if (left.kind !== right.kind || first === undefined) return false;
  return left.items.some((item) => isAlike(item, first));
}

function isAlike(left: FeedItem | undefined, right: FeedItem | undefined): boolean {
  // The report of a gap's end replaces that of its beginning.
  if (left?.source === 'failover' && right?.source === 'failover')
    return left.failover.id === right.failover.id && left.failover.fromTerm === right.failover.fromTerm;
  const whatOf = (item: FeedItem) =>
    `${item.nodeId} ${item.source === 'node' ? item.event.type : item.source}`;
  return !!left && !!right && Math.abs(left.at - right.at) < 0.01 && whatOf(left) === whatOf(right);
}

function Part({ title, children }: { title: string; children: ReactNode }) {
  return (
    <section>
      <h3 className="mb-1 font-semibold">{title}</h3>
      <div className="text-dim">{children}</div>
    </section>
  );
}

/** From an event to what it was part of. */
function Whole({ episode }: { episode: Episode }) {
  const { ui } = usePanel();
  return (
    <section className="border-t border-line pt-3">
      <p className="text-faint">Part of</p>
      <button
        type="button"
        className="text-left text-accent hover:underline"
        onClick={() => ui.setState({ why: { episode, item: null } })}
      >
        {headlineOf(episode).text}
      </button>
    </section>
  );
}
