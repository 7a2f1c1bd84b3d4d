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
  /** Requests with entries, at the leader and at a follower that accepts them. */
  appends: Sample[];
  accepts: Sample[];
  /** Every save, with the node's previous save and the last term in which it led, in the same incarnation. */
  saves: { saved: Leaves; previous: Leaves | undefined; ledTerm: number | undefined }[];
}

interface Incarnation {
  saved?: Leaves;
  campaignTerm?: number;
  ledTerm?: number;
}

export function numberOfNode(name: string): number | undefined {
  const digits = /\d+$/.exec(name)?.[0];
  return digits === undefined ? undefined : Number(digits);
}

export function collectSamples(test: readonly Observation[], reader: MessageReader): TestSamples {
  const samples: TestSamples = { campaigns: [], grants: [], appends: [], accepts: [], saves: [] };
  if (!test.some(({ kind }) => kind === 'save')) return samples;
  const nodes = new Map<string, Incarnation>();
  const calls = new Map<CallId, { request: Request; from: string; to: string }>();
  for (const seen of test) {
    if (seen.kind === 'stop') nodes.delete(seen.node);
    else if (seen.kind === 'save') {
      const node = nodes.get(seen.node) ?? {};
      const saved = leavesOf(seen.values);
      samples.saves.push({ saved, previous: node.saved, ledTerm: node.ledTerm });
      node.saved = saved;
      nodes.set(seen.node, node);
    } else if (seen.kind === 'send') {
      const request = reader.readRequest(seen.method, leavesOf(seen.args));
      if (request === undefined) continue;
      calls.set(seen.id, { request, from: seen.from, to: seen.to });
      sampleRequest(samples, request, seen.from, nodes.get(seen.from) ?? {});
    } else if (seen.kind === 'answer') {
      const call = calls.get(seen.id);
      calls.delete(seen.id);
      const saved = call && nodes.get(call.to)?.saved;
      const term = call?.request.body.term;
      if (call === undefined || saved === undefined || term === undefined) continue;
      const { voteGranted, success } = reader.readReply(call.request.kind, leavesOf(seen.reply));
      if (voteGranted && call.request.kind === 'RequestVote')
        samples.grants.push({ saved, term, vote: numberOfNode(call.from) });
      const last = endOf(call.request);
      if (success && last !== undefined) samples.accepts.push({ saved, term, last });
    }
  }
  return samples;
}

function sampleRequest(samples: TestSamples, request: Request, name: string, node: Incarnation): void {
  const { term, lastLogIndex } = request.body;
  const { saved } = node;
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
