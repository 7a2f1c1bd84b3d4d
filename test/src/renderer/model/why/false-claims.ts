// Holds what the rows of Events and the cards of Why? claim against the events themselves, read without any episodes.

import type { FeedEvent, FeedItem } from '../../../../../src/analysis/model/cluster-view.ts';
import { type Episode, episodesOf } from '../../../../../src/analysis/timeline/episodes.ts';
import { headlineOf } from '../../../../../src/renderer/model/text/episodes.ts';
import { explain } from '../../../../../src/renderer/model/why/explain.ts';

/** Nodes report out of order by less. */
const SLACK_MS = 300;

type Told<Type extends FeedEvent['type']> = Extract<FeedEvent, { type: Type }> & {
  at: number;
  nodeId: number;
};

class Facts {
  readonly #feed: readonly FeedItem[];

  constructor(feed: readonly FeedItem[]) {
    this.#feed = [...feed].sort((left, right) => left.at - right.at);
  }

  told<Type extends FeedEvent['type']>(type: Type): Told<Type>[] {
    return this.#feed.flatMap((item) =>
      item.source === 'node' && item.event.type === type
        ? ({ ...item.event, at: item.at, nodeId: item.nodeId } as Told<Type>)
        : [],
    );
  }

  /** By term: one whose votes were slow may be elected after its successor. */
  get leaders(): Told<'leaderElected'>[] {
    return this.told('leaderElected').sort((left, right) => left.term - right.term);
  }

  /** When the node's process came into one of these states. */
  became(nodeId: number, states: readonly string[]): number[] {
    return this.#feed.flatMap((item) =>
      item.source === 'process' && item.nodeId === nodeId && states.includes(item.process.state)
        ? item.at
        : [],
    );
  }

  stateOf(nodeId: number): string | undefined {
    const last = this.#feed.findLast((item) => item.source === 'process' && item.nodeId === nodeId);
    return last?.source === 'process' ? last.process.state : undefined;
  }

  /** The last leader runs and has not stepped down, and no later term has begun. */
  get isLed(): boolean {
    const last = this.leaders.at(-1);
    // A candidate that dies before its term is on disk comes back in the one before.
    const isTakenBack = (asked: { nodeId: number; term: number; at: number }) =>
      this.told('leaderChanged').some(
        ({ nodeId, term, at }) => nodeId === asked.nodeId && term < asked.term && at > asked.at,
      );
    const isGivenUp = this.told('electionStarted').some(
      (asked) => !asked.preVote && asked.term > (last?.term ?? 0) && !isTakenBack(asked),
    );
    return (
      last !== undefined &&
      !isGivenUp &&
      this.endOf(last.nodeId, last.term) === Infinity &&
      this.stateOf(last.nodeId) !== 'paused'
    );
  }

  get isHandingOver(): boolean {
    const ends = [...this.told('transferEnded'), ...this.told('leaderElected')];
    // A leader that is cut off may give up its own handover while that of a later one goes on.
    return this.told('transferStarted').some((start) =>
      ends.every(({ at, term }) => at <= start.at || term < start.term),
    );
  }

  /** When the node's leadership of a term was certainly over; infinite while it is not. */
  endOf(nodeId: number, term: number): number {
    const since = this.told('leaderElected').find((won) => won.term === term)?.at ?? 0;
    const steppedDown = this.told('roleChanged').filter(
      (role) => role.nodeId === nodeId && role.from === 'leader',
    );
    const ends = [...this.became(nodeId, ['crashed', 'stopped']), ...steppedDown.map(({ at }) => at)];
    return Math.min(...ends.filter((at) => at >= since));
  }
}

interface Claim {
  /** Its groups are numbers of nodes and terms. */
  words: RegExp;
  holds: (numbers: [number, number], episode: Episode, facts: Facts) => boolean;
}

/** The process came into that state while it led, and before its successor did. */
function befell(...states: string[]): Claim['holds'] {
  return ([nodeId, term], { after, to }, facts) => {
    const since = facts.told('leaderElected').find((won) => won.term === term)?.at ?? 0;
    const until = Math.min(
      facts.endOf(nodeId, term),
      after === null || to === null ? Infinity : to + SLACK_MS,
    );
    return facts.became(nodeId, states).some((at) => since <= at && at <= until + SLACK_MS);
  };
}

const CLAIMS: readonly Claim[] = [
  { words: /undefined|NaN|\bn0\b|null| {2}|: \.| ,|\.\./, holds: () => false },
  {
    words: /^n(\d+) elected leader \(term (\d+)/,
    holds: ([nodeId, term], _, facts) =>
      facts.told('leaderElected').some((won) => won.nodeId === nodeId && won.term === term),
  },
  {
    // The leader before is the last one by then: votes may be so slow that an earlier term gets its leader afterwards.
    words: /^n(\d+), the leader of term (\d+),/,
    holds: ([nodeId, term], { after, from, to }, facts) =>
      facts
        .told('leaderElected')
        .every((won) =>
          won.term === term
            ? won.nodeId === nodeId
            : won.term < term ||
              (after === null ? won.at >= from : won.term >= after.term || won.at > (to ?? won.at)),
        ),
  },
  {
    words: /^n(\d+), the leader of term (\d+), (?:was killed|crashed(?!: its disk))/,
    holds: befell('crashed'),
  },
  { words: /^n(\d+), the leader of term (\d+), was stopped/, holds: befell('stopped') },
  { words: /^n(\d+), the leader of term (\d+), was paused/, holds: befell('paused') },
  {
    words: /\. n(\d+) was not reported down/,
    holds: ([nodeId], { before, from }, facts) => facts.endOf(nodeId, before?.term ?? 0) >= from,
  },
  {
    words: /(?:^|\. )n(\d+) (?:remains the leader|was not replaced|failed to transfer|was still the leader)/,
    holds: ([nodeId], { before, to }, facts) =>
      facts.endOf(nodeId, before?.term ?? 0) + SLACK_MS >= (to ?? 0),
  },
  {
    words: /^No leader(?! can| could)|^Why is there no leader/,
    holds: (_, __, facts) => !facts.isLed,
  },
  {
    words: /^Which node will take over|is transferring leadership/,
    holds: (_, __, facts) => !facts.isLed || facts.isHandingOver,
  },
  {
    words: /^n(\d+) requested votes in term (\d+).* No node responded\./,
    holds: ([nodeId, term], { to }, facts) => {
      const isIts = (told: { term: number; preVote: boolean; at: number }) =>
        told.term === term && !told.preVote && told.at <= (to ?? told.at);
      // It may have died before the term was on its disk, and asked again.
      const asked = facts.told('electionStarted').filter((each) => each.nodeId === nodeId && isIts(each));
      return (
        asked.length > 1 || !facts.told('voteCast').some((vote) => vote.candidate === nodeId && isIts(vote))
      );
    },
  },
  {
    words: /^n(\d+), the leader of term (\d+), (?:tried to transfer|transferred) leadership/,
    holds: ([nodeId, term], _, facts) =>
      facts.told('transferStarted').some((each) => each.nodeId === nodeId && each.term === term) ||
      // One that was removed asks its successor without waiting.
      facts.told('electionStarted').some((each) => each.rule === 'E10' && each.term > term),
  },
  {
    words: /^n(\d+), the leader of term (\d+), (?:.* and )?lost contact/,
    holds: ([nodeId, term], _, facts) =>
      facts.told('quorumLost').some((each) => each.nodeId === nodeId && each.term === term),
  },
  {
    words: /^Which node took over from n(\d+)\? .* in term (\d+)/,
    holds: ([nodeId, term], { nodes }, facts) =>
      nodes.includes(nodeId) &&
      (facts.leaders.findLast((won) => won.term < term)?.nodeId ?? nodeId) === nodeId,
  },
  {
    words: /^Which node will take over from n(\d+)/,
    // One that died as it won is known only by who followed it.
    holds: ([nodeId], _, facts) =>
      facts.leaders.at(-1)?.nodeId === nodeId ||
      facts
        .told('leaderChanged')
        .some(({ leaderId, term }) => leaderId === nodeId && term > (facts.leaders.at(-1)?.term ?? 0)),
  },
  { words: /^Why do writes continue without/, holds: (_, __, facts) => facts.isLed },
  {
    words: /^n(\d+) received a majority of the votes .* and became the leader of term (\d+)/,
    holds: ([nodeId, term], { items }) =>
      items.some(
        (item) =>
          item.source === 'node' &&
          item.nodeId === nodeId &&
          item.event.type === 'electionStarted' &&
          item.event.term === term,
      ),
  },
  {
    words: /^Why is n(\d+) the leader/,
    holds: ([nodeId], { after }, facts) =>
      facts.endOf(nodeId, after?.term ?? 0) === Infinity &&
      facts.told('leaderElected').every(({ term }) => term <= (after?.term ?? 0)),
  },
  {
    words: /^n(\d+) is down/,
    holds: ([nodeId], _, facts) => /crashed|stopped/.test(facts.stateOf(nodeId) ?? ''),
  },
  { words: /^n(\d+) is paused/, holds: ([nodeId], _, facts) => facts.stateOf(nodeId) === 'paused' },
];

/** Each with the time at which its episode began. */
export function falseClaims(feed: readonly FeedItem[]): string[] {
  const [facts, episodes] = [new Facts(feed), episodesOf(feed)];
  const context = { episodes, standstill: null, experiment: null, broken: null };
  const untold = facts
    .told('leaderElected')
    .filter(({ term }) => episodes.filter(({ after }) => after?.term === term).length !== 1)
    .map(({ at, term }) => `${at}: term ${term} has no card of its own`);
  const claimed = episodes
    .filter(({ kind }) => kind === 'election' || kind === 'outage')
    .flatMap((episode) => {
      const card = explain({ episode, item: null }, context);
      // Other episodes answer for what is quoted of them.
      const steps = card?.steps.flatMap(({ text, about }) => (about === undefined ? text : [])) ?? [];
      const sentences = [
        headlineOf(episode).text,
        `${card?.question} ${card?.answer ?? ''}`,
        card?.answer ?? '',
        ...steps,
      ];
      return sentences.flatMap((sentence) => {
        const isFalse = CLAIMS.some(({ words, holds }) => {
          const found = words.exec(sentence);
          return found !== null && !holds([Number(found[1]), Number(found[2])], episode, facts);
        });
        return isFalse ? `${episode.from}: ${sentence}` : [];
      });
    });
  return [...untold, ...claimed];
}
