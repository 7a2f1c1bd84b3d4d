// Pairs a program's saves with the messages that show what the saves should contain.
import type { MessageReader, Request } from './message-reader.ts';
import type { CallId, Observation } from './observation.ts';
import { type Leaves, leavesOf } from './values.ts';

/** A node's last save before a message, and what the message shows. */
export interface Sample {
  saved: Leaves;
  term: number;
  /** The number of the candidate that the node voted for. */
  vote?: number | undefined;
  /** The index of the last entry that the message covers. */
  last?: number | undefined;
}

export interface TestSamples {
  /** The first request of each campaign. */
  campaigns: Sample[];
  grants: Sample[];
  /** Whether a vote was granted, even by a node that had saved nothing. */
  hasGrants: boolean;
  /** The saves that follow a node's vote, with the term of that vote. */
  afterVotes: Sample[];
  /** Requests with entries, at the leader and at a follower that accepts them. */
  appends: Sample[];
  accepts: Sample[];
  /** Every save, with the node's previous save and the last term in which it led, in the same incarnation. */
  saves: { saved: Leaves; previous: Leaves | undefined; ledTerm: number | undefined; hasSnapshot: boolean }[];
}

interface Incarnation {
  saved?: Leaves;
  campaignTerm?: number;
  ledTerm?: number;
  voted?: { term: number; vote: number | undefined };
}

export function numberOfNode(name: string): number | undefined {
  const digits = /\d+$/.exec(name)?.[0];
  return digits === undefined ? undefined : Number(digits);
}

export function collectSamples(test: readonly Observation[], reader: MessageReader): TestSamples {
  const samples: TestSamples = {
    campaigns: [],
    grants: [],
    hasGrants: false,
    afterVotes: [],
    appends: [],
    accepts: [],
    saves: [],
  };
  if (!test.some(({ kind }) => kind === 'save')) return samples;
  const nodes = new Map<string, Incarnation>();
  const nodeNamed = (name: string): Incarnation => {
    const node = nodes.get(name) ?? {};
    nodes.set(name, node);
    return node;
  };
  const calls = new Map<CallId, { request: Request; from: string; to: string }>();
  for (const seen of test) {
    if (seen.kind === 'stop') nodes.delete(seen.node);
    else if (seen.kind === 'save') {
      const node = nodeNamed(seen.node);
      const saved = leavesOf(seen.values);
      samples.saves.push({
        saved,
        previous: node.saved,
        ledTerm: node.ledTerm,
        hasSnapshot: Boolean(seen.snapshotBytes),
      });
      node.saved = saved;
      if (node.voted !== undefined) samples.afterVotes.push({ saved, ...node.voted });
    } else if (seen.kind === 'send') {
      const request = reader.readRequest(seen.method, leavesOf(seen.args));
      if (request === undefined) continue;
      calls.set(seen.id, { request, from: seen.from, to: seen.to });
      sampleRequest(samples, request, seen.from, nodeNamed(seen.from));
    } else if (seen.kind === 'answer') {
      const call = calls.get(seen.id);
      calls.delete(seen.id);
      const term = call?.request.body.term;
      if (call === undefined || term === undefined) continue;
      const { voteGranted, success } = reader.readReply(call.request.kind, leavesOf(seen.reply));
      const node = nodeNamed(call.to);
      const { saved } = node;
      if (voteGranted && call.request.kind === 'RequestVote') {
        samples.hasGrants = true;
        node.voted = { term, vote: numberOfNode(call.from) };
        if (saved !== undefined) samples.grants.push({ saved, ...node.voted });
      }
      const last = endOf(call.request);
      if (success && saved !== undefined && last !== undefined) samples.accepts.push({ saved, term, last });
    }
  }
  return samples;
}

function sampleRequest(samples: TestSamples, request: Request, name: string, node: Incarnation): void {
  const { term, lastLogIndex } = request.body;
  const { saved } = node;
  if (request.kind === 'RequestVote' && term !== undefined && term > (node.voted?.term ?? 0))
    node.voted = { term, vote: numberOfNode(name) };
  if (saved === undefined || term === undefined) return;
  if (request.kind === 'RequestVote' && term > (node.campaignTerm ?? 0)) {
    node.campaignTerm = term;
    samples.campaigns.push({ saved, term, vote: numberOfNode(name), last: lastLogIndex });
  }
  if (request.kind === 'AppendEntries') node.ledTerm = Math.max(term, node.ledTerm ?? 0);
  const last = endOf(request);
  if (last !== undefined) samples.appends.push({ saved, term, last });
}

function endOf({ body: { prevLogIndex, entries } }: Request): number | undefined {
  return prevLogIndex === undefined || !entries ? undefined : prevLogIndex + entries;
}
