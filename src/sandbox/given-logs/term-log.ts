// A log as a string with one character per entry, whose code is the entry's term. Prefix tests are string operations.
import { RAFT_SAFETY_RULES } from '../../../engine/raft/safety-rules.ts';

export type TermLog = string;

export function termLog(terms: readonly number[]): TermLog {
  return String.fromCharCode(...terms);
}

export function lastTermOf(log: TermLog): number {
  return log === '' ? 0 : log.charCodeAt(log.length - 1);
}

/** Returns the longest prefix of any log that ends in `term`, or an empty log. The leader of that term had it. */
export function longestOfTerm(logs: readonly TermLog[], term: number): TermLog {
  return logs
    .map((log) => log.slice(0, log.lastIndexOf(termLog([term])) + 1))
    .reduce((longest, log) => (log.length > longest.length ? log : longest), '');
}

/** Applies the paper's election restriction. */
export function grantsVote(voter: TermLog, candidate: TermLog): boolean {
  const log = {
    lastIndex: voter.length,
    lastTerm: lastTermOf(voter),
    termAt: (index: number) => lastTermOf(voter.slice(0, index)),
  };
  return RAFT_SAFETY_RULES.isCandidateUpToDate(log, candidate.length, lastTermOf(candidate));
}
