// Turns a diagnosis into sentences, for the command line and the window.
import type { Diagnosis, Link, LinkResult, LinkStatus } from './diagnosis.ts';
import { describeEvidence, seconds } from './evidence-text.ts';

/** One row of an explanation. */
export interface DiagnosisRow extends Pick<LinkResult, 'link' | 'status' | 'at' | 'node'> {
  /** `ok`, `no`, `?` or `-`. */
  mark: string;
  /** One or more complete sentences, without line breaks. */
  text: string;
}

const MARKS: Readonly<Record<LinkStatus, string>> = {
  held: 'ok',
  broken: 'no',
  undecided: '?',
  notObserved: '-',
};

/** If one of these links held, it shares a row with the link before it. */
const JOINED: readonly Link[] = ['handlers', 'replication', 'announcement'];
/** A later link that held implies these. */
const IMPLIED: readonly Link[] = ['campaign', 'election'];

/** Returns a phrase such as "waited from 3.1 s to 13.1 s", to follow the test's message in parentheses. */
export function describeWait({ wait }: Diagnosis): string {
  const period = `from ${seconds(wait.from)} to ${seconds(wait.to)}`;
  if (wait.for === 'clients') return `no write succeeded ${period}`;
  return wait.isRecorded ? `waited ${period}` : `ended at ${seconds(wait.to)}`;
}

/** Returns the rows in order. Links that held may share a row. */
export function describeLinks({ links }: Diagnosis): DiagnosisRow[] {
  const rows: DiagnosisRow[] = [];
  for (const [position, { link, status, at, node, evidence }] of links.entries()) {
    if (status === 'held' && IMPLIED.includes(link) && links[position + 1]?.status === 'held') continue;
    // Commands and names are the program's own text.
    const text = describeEvidence(evidence).replace(/\p{Cc}/gu, ' ');
    const before = rows.at(-1);
    if (status === 'held' && before?.status === 'held' && JOINED.includes(link)) before.text += ` ${text}`;
    else rows.push({ link, status, at, ...(node !== undefined && { node }), mark: MARKS[status], text });
  }
  return rows;
}

/** Returns the sentence that follows the rows if no link is known to have broken, and otherwise null. */
export function describeUndecided({ broken, wait, links }: Diagnosis): string | null {
  if (broken !== null) return null;
  if (wait.for === 'unknown')
    return 'The test is not known to have been waiting for a leader or an agreement, so these facts may not explain its end.';
  if (
    wait.for === 'leader' &&
    links.at(-1)?.link === 'leadership' &&
    links.every(({ status }) => status === 'held')
  )
    return 'The messages show a leader. The recording does not show what GetState returned to the tester.';
  return 'The recording does not show which step failed.';
}
