// The statements that Why? makes about a won election, as values. The text is made from them, and a test checks them against
// the simulator's trace.

import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ElectionFacts } from '../../../analysis/timeline/election-facts.ts';
import type { Leadership } from '../../../analysis/timeline/episode-draft.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import { contestedCampaigns, failedTermsOf } from '../../../drawings/election/election-rounds.ts';
import { compareLogs } from './election-steps.ts';
import type { CampaignOrder, Context, ElectionClaims } from './explanation.ts';

/** `race`: the facts until the win. `unable`: the nodes that could not have won. */
export function electionClaims(
  episode: Episode,
  { leaderId: winner, term }: Leadership,
  race: ElectionFacts & { unable: readonly NodeId[] },
  { episodes }: Context,
): ElectionClaims {
  const rival = rivalOf(winner, episode, race);
  const since = raceStart(rival, race.campaigns[0]?.at ?? episode.from, episodes);
  const [own, other] = [race.logEnds.get(winner), race.logEnds.get(rival ?? 0)];
  const ahead = own && other ? compareLogs(own, other) : 0;
  const newer = ahead === 0 ? null : ahead > 0 ? winner : rival;
  const majority = race.votes.length > 1 ? race.votes.length : Number.POSITIVE_INFINITY;
  const failedTerms = failedTermsOf(contestedCampaigns(episode, race), term, majority);
  const later = episodes.filter(({ to }) => (to ?? Infinity) >= episode.from);
  return {
    winner,
    term,
    voters: race.votes,
    rival,
    since,
    order: rival === null ? 'unknown' : campaignOrder(winner, rival, { ...race, since }, episodes),
    logs: own && other ? { winner: own, rival: other, newer } : null,
    failedTerms: failedTerms.filter((each) => !later.some(({ after }) => after?.term === each.term)),
  };
}

/** Returns `firstAt`, or the start of an earlier campaign that the rival was still running then. */
function raceStart(rival: NodeId | null, firstAt: number, episodes: readonly Episode[]): number {
  const last = episodes
    .flatMap(({ items }) => items)
    .filter(({ nodeId, at }) => nodeId === rival && at < firstAt)
    .sort((a, b) => a.at - b.at || a.id - b.id)
    .findLast((item) =>
      item.source === 'node'
        ? ['electionStarted', 'roleChanged'].includes(item.event.type)
        : item.source === 'process',
    );
  return last?.source === 'node' && last.event.type === 'electionStarted' ? last.at : firstAt;
}

/** Reads all episodes, because a campaign of the same period may be listed under a fault or another election. */
function campaignOrder(
  winner: NodeId,
  rival: NodeId,
  { since, wonAt, campaigns }: ElectionFacts & { since: number },
  episodes: readonly Episode[],
): CampaignOrder {
  const starts = episodes
    .flatMap(({ items }) => items)
    .filter((item) => item.source === 'node' && item.event.type === 'electionStarted')
    .filter(({ at }) => since <= at && at <= (wonAt ?? at));
  const firstOf = (id: NodeId) => Math.min(...starts.flatMap(({ nodeId, at }) => (nodeId === id ? at : [])));
  const [own, other] = [firstOf(winner), firstOf(rival)];
  if (!Number.isFinite(own) || own === other) return 'unknown';
  if (Number.isFinite(other)) return own < other ? 'winnerFirst' : 'rivalFirst';
  return campaigns.some(({ isForeign }) => isForeign) ? 'rivalNotRecorded' : 'winnerOnly';
}

/** What came after the winner had its majority decided nothing: who was cut off is answered only when the links are back. */
export function untilWon(winner: NodeId | null, facts: ElectionFacts): ElectionFacts {
  const isBefore = ({ at }: { at: number }) => at <= (facts.wonAt ?? at);
  // Nor did asking whether one could win a term that had begun.
  const won = facts.campaigns.findLast(
    (campaign) => !campaign.preVote && isBefore(campaign) && campaign.candidate === winner,
  );
  const campaigns = facts.campaigns
    // Nor a later term, which may have begun while the votes were on their way.
    .filter(({ term }) => term <= (won?.term ?? term))
    .filter((campaign) => isBefore(campaign) && !(campaign.preVote && campaign.at > (won?.at ?? campaign.at)))
    .map((campaign) => ({ ...campaign, answers: campaign.answers.filter(isBefore) }));
  return { ...facts, campaigns };
}

/** The rules by which a node refuses everybody: it has lost entries or its memory, or is no member yet. */
const WITHOUT_VOTE = ['E11', 'E14', 'M9'];

/** The node that could have won instead: another candidate, or else a voter. Whoever was cut off, had no vote or was `unable`, could not. */
function rivalOf(
  winner: NodeId,
  { before }: Episode,
  { campaigns, logEnds, end, votes, unable }: ElectionFacts & { unable: readonly NodeId[] },
): NodeId | null {
  const isHeard = (id: NodeId) =>
    votes.includes(id) ||
    campaigns.some(({ candidate, answers }) =>
      answers.some(
        ({ voter }) => (candidate === id && votes.includes(voter)) || (candidate === winner && voter === id),
      ),
    );
  const hasNoVote = (id: NodeId) =>
    campaigns.some(({ answers }) =>
      answers.some(({ voter, rule }) => voter === id && WITHOUT_VOTE.includes(rule)),
    );
  const wasUp = end === null || end.how === 'handedOver' || end.how === 'deposed';
  // A leader that died may be back in time to ask first.
  const isBack = (id: NodeId) =>
    end?.how === 'died' && campaigns.find(({ answers }) => answers.length > 0)?.candidate === id;
  const isThere = (id: NodeId) => wasUp || id !== before?.leaderId || isBack(id);
  const fits = (id: NodeId) =>
    id !== winner && logEnds.has(id) && isHeard(id) && !hasNoVote(id) && isThere(id);
  return (
    campaigns.map(({ candidate }) => candidate).find(fits) ??
    [...logEnds.keys()].find((id) => fits(id) && !unable.includes(id)) ??
    null
  );
}
