// Collects the texts that the window derives from a view, and finds those with a missing part.

import type { ClusterView } from '../../../src/analysis/model/cluster-view.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import { cardContent } from '../../../src/renderer/features/topology/card-content.ts';
import { allActions } from '../../../src/renderer/model/actions/cluster-actions.ts';
import { healthOf } from '../../../src/renderer/model/cluster/health.ts';
import { episodesIn } from '../../../src/renderer/model/playback/feed-episodes.ts';
import { headlineOf } from '../../../src/renderer/model/text/episodes.ts';
import { sentenceOf } from '../../../src/renderer/model/text/events.ts';
import { describeObstacle } from '../../../src/renderer/model/text/obstacle.ts';
import { explain } from '../../../src/renderer/model/why/explain.ts';
import { type Context, timingKnownSince } from '../../../src/renderer/model/why/explanation.ts';
import { incidentRows } from '../../../src/renderer/model/why/incident-rows.ts';
import { confirmationOf } from '../../../src/shared/console/confirmation.ts';
import type { Mode } from '../../../src/shared/mode.ts';
import { wayOutOf } from '../../../src/shared/way-out.ts';

/** Matches a value that was not formatted, a negative amount, or the gap that an empty value leaves. A key may be negative. */
const INCOMPLETE =
  /\b(undefined|null|NaN|Infinity|n0)\b|\[object|(^|(?<!=) )-\d| [,.;:)]( |$)|\(\)| {2}|^ |[ ,]$|\w\.\.( |$)/;
/** Older events were checked after earlier steps. */
const EVENTS_MAX = 50;
const EPISODES_MAX = 4;

export function whyContext(view: ClusterView): Context {
  return {
    episodes: episodesIn(view.feed),
    standstill: describeObstacle(view),
    broken: view.judgement?.broken ?? null,
    isSimulated: true,
    timingKnownSince: timingKnownSince(view),
  };
}

/** Returns the paragraphs of the result's Why?, without the details of the last election and of the verdicts. */
export function whyOf(view: ClusterView, { incident, story, notes = [] } = stripOf(view)): string[] {
  const rows = incident ? incidentRows(incident, view) : [];
  const told = rows.map(({ text, explanation }) => (explanation ? `${text} ${explanation}` : text));
  return [...told, `${incident ? 'Now: ' : ''}${story.join(' ')}`, notes.join(' ')].filter(Boolean);
}

/** Returns the content of the header, strip, cards, menus, confirmations, event log and Why? panel. */
export function contentOf(mode: Mode, view: ClusterView): unknown[] {
  const context = whyContext(view);
  return [
    healthOf(view),
    { ...stripOf(view), incident: undefined },
    whyOf(view),
    view.nodes.map((node) => cardContent(view, node)),
    [...allActions(mode, view), ...wayOutOf(view)].map(({ command, ...texts }) => [
      texts,
      confirmationOf(command, view),
    ]),
    view.feed.slice(-EVENTS_MAX).map(sentenceOf),
    context.episodes
      .slice(-EPISODES_MAX)
      .map((episode) => [headlineOf(episode), explain({ episode, item: null }, context)]),
  ];
}

export function incompleteTexts(content: unknown, found: string[] = []): string[] {
  if (typeof content === 'string' && INCOMPLETE.test(content)) found.push(content);
  if (typeof content === 'object' && content !== null)
    for (const part of Object.values(content)) incompleteTexts(part, found);
  return found;
}
