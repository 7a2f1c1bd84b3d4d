// Runs the tasks of the node program on the real file system.
import { existsSync } from 'node:fs';
import { NO_LOG_TO_CORRUPT, parseCorruptionRequest } from '../../protocol/control/corruption-request.ts';
import { corruptLog } from '../../replica/runtime/corrupt-log.ts';
import { type PredictionRequest, predictRecovery } from '../../replica/runtime/predict-recovery.ts';
import { repairClusterLogs } from '../../storage/repair-cluster-logs.ts';
import { PROCESS_CLOCK } from '../process/process-clock.ts';
import { createNodeFileSystem } from './node-file-system.ts';
import { readNodeOwner } from './node-owner.ts';

/** Runs `--repair-logs JSON DIR...`, `--predict-recovery JSON` or `--corrupt-record JSON`, and resolves to its result. */
export async function runDiskTask([task, ...args]: readonly string[]): Promise<object> {
  const fs = createNodeFileSystem();
  if (task === '--repair-logs') {
    const directories = args.slice(1).map((folder) => ({ fs, folder }));
    return repairClusterLogs(directories, PROCESS_CLOCK, JSON.parse(args[0] ?? ''));
  }
  if (task === '--predict-recovery') {
    const start: PredictionRequest = JSON.parse(args[0] ?? '');
    return predictRecovery(fs, start, readNodeOwner(start.folder));
  }
  const request = parseCorruptionRequest(args[0] ?? '');
  if (!existsSync(request.folder)) throw new Error(NO_LOG_TO_CORRUPT);
  return corruptLog(fs, request);
}
