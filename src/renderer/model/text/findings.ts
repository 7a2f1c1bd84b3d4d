// Describes a finding in one line.
import type { FindingView } from '../../../analysis/model/finding-view.ts';
import { nodeName } from './appearance.ts';

/** `S3: A node granted a vote that it had not saved (Figure 2)` */
export function findingWords(finding: FindingView): string {
  const { nodeId, title, section } = finding;
  // The sentence of a link names its nodes.
  if ('status' in finding) return title;
  return `${nodeId === null ? '' : `${nodeName(nodeId)}: `}${title}${section === null ? '' : ` (${section})`}`;
}
