// Lets exactly one of several armed nodes kill itself, and records which. A message could do neither: the next leader may
// receive the client's retry before the parent has disarmed it, and SIGKILL discards the messages that are still queued.
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { KillPointReport, KillToken } from '../../protocol/control/kill-point.ts';
import { removeFile } from '../disk/remove-path.ts';

function claimPath(directory: string, pid: number): string {
  return join(directory, `killed-${pid}.json`);
}

/** Creates a token. The parent process calls this. */
export function createKillToken(directory: string): KillToken {
  const path = join(directory, `kill-${randomUUID()}`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(path, '');
  return {
    path,
    revoke: () => removeFile(path),
    isClaimedBy: (pid) => existsSync(claimPath(directory, pid)),
  };
}

/** Claims the token for this process and stores the report. Returns false if it is revoked or another node has it. */
export function claimKillToken(tokenPath: string, report: KillPointReport): boolean {
  const path = claimPath(dirname(tokenPath), process.pid);
  try {
    renameSync(tokenPath, path);
    writeFileSync(path, JSON.stringify(report));
    return true;
  } catch {
    return false;
  }
}

/** Returns and deletes the report of a process that has exited, if it had claimed a token. */
export function takeKillReport(directory: string, pid: number): KillPointReport | undefined {
  const path = claimPath(directory, pid);
  if (!existsSync(path)) return undefined;
  const text = readFileSync(path, 'utf8');
  removeFile(path);
  // The file is empty if another signal ended the process between the two steps of its claim.
  return text === '' ? undefined : JSON.parse(text);
}
