// bulk-set --batches: validates an input of any size, and then writes it in batches.

import { type LoadProgress, loadItems } from '../../../engine/client/bulk-loader.ts';
import { ClientError, withoutWayOut } from '../../../engine/client/client-error.ts';
import { itemJson } from '../../../engine/client/item-line.ts';
import type { RepeatedKeys } from '../../../engine/client/repeated-keys.ts';
import { counted } from '../../analysis/model/counted.ts';
import { type CommonFlags, withClient } from '../common/client-options.ts';
import { CliExitCode, WRONG_REQUESTS } from '../common/exit-code.ts';
import { whenAskedToStop } from '../common/stop-signals.ts';
import { printFatal, printJson, printLine, remark, showProgress } from '../common/terminal.ts';
import type { BulkSources } from './bulk-input/bulk-sources.ts';
import { leftOutText, progressText } from './load-text.ts';

const RUN_AGAIN = 'Run the same command again to write all items';
const FIX_FIRST = 'Fix the cause, then run the command again to write all items';

/** `sources` must have been validated, and `repeats` must have received all their items. */
export async function writeInBatches(
  sources: BulkSources,
  repeats: RepeatedKeys,
  flags: CommonFlags,
): Promise<void> {
  const { sizes, firstRows } = sources;
  async function* encoded(): AsyncGenerator<string[], void, undefined> {
    for await (const chunk of sources.reread()) yield chunk.map(itemJson);
  }
  const bar = showProgress();
  const stop = new AbortController();
  whenAskedToStop(() => stop.abort());
  let done = 0;
  const onProgress = ({ reached }: LoadProgress): void => {
    done = reached.done;
    bar.show(progressText('wrote', done, repeats.count));
  };
  const writtenPart = (): string => `the first ${counted(done, 'item')} of ${counted(repeats.count, 'item')}`;
  const { keys, expired, leftOut } = await withClient(flags, (client) =>
    loadItems(client, encoded(), { repeats, sizes, signal: stop.signal, onProgress }),
  )
    .catch((error: unknown) => {
      if (!(error instanceof ClientError) || (done === 0 && error.outcome !== 'unknown')) throw error;
      const advice = WRONG_REQUESTS.has(error.code) ? FIX_FIRST : RUN_AGAIN;
      const message = `wrote ${writtenPart()}, and possibly more. The import then failed: ${withoutWayOut(error)}. ${advice}`;
      throw new ClientError(message, { ...error, outcome: 'unknown' });
    })
    .finally(() => bar.end());
  const isComplete = done === repeats.count;
  if (!isComplete) process.exitCode = CliExitCode.interrupted;
  else if (leftOut !== undefined) process.exitCode = CliExitCode.negative;
  if (flags.json)
    return printJson({ count: keys, expired, left_out: leftOut?.keys ?? 0, first_rows: firstRows });
  if (leftOut !== undefined) printFatal(`error: ${leftOutText('written', leftOut)}`);
  else if (isComplete) printLine(`OK ${keys}`);
  if (expired > 0) remark(`skipped ${counted(expired, 'expired item')}`);
  if (!isComplete) remark(`wrote ${writtenPart()}. ${RUN_AGAIN}`);
}
