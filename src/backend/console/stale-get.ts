// Executes `get --stale`, whose reply names the node and reports an acknowledged write that the node had not applied.

import type { TransactionOperation } from '../../../engine/protocol/json-lines/client-operation.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import { shownValue } from '../../shared/console/quoting.ts';
import { resultLine } from '../../shared/console/result-line.ts';
import type { Answer, KeyClient } from './console-keys.ts';
import { shownByResult } from './shown-keys.ts';

export interface StaleGetOptions {
  view: () => ClusterView;
  /** The log index of each key's latest acknowledged change. Absent on an attached cluster. */
  acknowledged?: { indexOf(key: string): number } | undefined;
}

/** `operation` is a `get`. */
export async function answerStaleGet(
  client: KeyClient,
  operation: TransactionOperation,
  { view, acknowledged }: StaleGetOptions,
): Promise<Answer> {
  const key = 'key' in operation ? operation.key : null;
  // A write that is acknowledged during the read is concurrent with it, so even a linearizable read may miss it.
  const writeIndex = typeof key === 'string' ? (acknowledged?.indexOf(key) ?? 0) : 0;
  const result = await client.run(operation, { consistency: 'stale' });
  const { node, index } = result.receipt;
  const byAddress = view().nodes.find(({ process }) => process.clientAddress === node);
  const nodeId = result.receipt.nodeId ?? byAddress?.process.nodeId ?? null;
  const missed =
    index !== null && index < writeIndex ? '; a later write of this key had been acknowledged' : '';
  const line: ConsoleLine = {
    ...resultLine(result, shownValue, operation),
    suffix: ` (stale read from ${nodeId === null ? node : `n${nodeId}`}${missed})`,
  };
  return {
    lines: [line],
    receipt: { ...result.receipt, nodeId },
    shownKeys: shownByResult(operation, result),
  };
}
