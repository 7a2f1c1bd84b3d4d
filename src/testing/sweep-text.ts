// The titles and the messages of a sweep's runs.
import type { Attempt, Attempts, SweepPoint } from '../../engine/protocol/control/sweep.ts';
import type { OnlyRun, SweepRun } from './every-kill-point-types.ts';

const LISTED_MAX = 20;

export const NAME_CLIENTS =
  'Each client must make the same writes in every run, and await them. Connections without a name count as one client, so give each concurrent worker its own: "name" in a Quorumlab client, "connectionName" in ioredis, "client_name" in redis-py, or CLIENT SETNAME.';

export function writeName({ client, nth }: Pick<OnlyRun, 'client' | 'nth'>): string {
  return client ? `write ${nth} of ${JSON.stringify(client)}` : `write ${nth}`;
}

export function runTitle(run: OnlyRun): string {
  const write = writeName(run);
  const titles: Partial<Record<SweepPoint, string>> = {
    'lose-request': `Lose the request of ${write}`,
    'lose-reply': `Lose the reply to ${write}`,
    'late-request': `Delay the request of ${write}`,
  };
  return titles[run.point] ?? `Kill the leader at ${write}, ${run.point}`;
}

/** Returns a clause that describes what a run struck. `killedNode` is the leader, if the fault was a kill. */
export function strikeText(run: SweepRun, killedNode: number | undefined): string {
  const write = writeName(run);
  if (killedNode !== undefined)
    return `the leader, n${killedNode}, was killed at the point ${run.point} of ${write}: ${run.text}`;
  if (run.point === 'lose-reply') return `the reply to ${write} was lost: ${run.text}`;
  if (run.point === 'lose-request') return `the request of ${write} was lost: ${run.text}`;
  const end = run.overtakenBy
    ? `It was executed after: ${run.overtakenBy}`
    : 'It was never executed, because no other write changed its keys.';
  return `the request of ${write} was delayed: ${run.text}\n${end}`;
}

/** Returns null unless a write has overtaken the late request, and the late request's node has not executed it. */
export function unfinishedLateText({ struck, overtaking }: Attempts, run: OnlyRun): string | null {
  if (run.point !== 'late-request' || overtaking === undefined || struck?.hasEnded !== false) return null;
  return `The point late-request of ${writeName(run)} was not tested: ${struck.text}\nIts node did not execute it before the body ended, so the reply to this write was withheld: ${overtaking.text}\nThe body must await that write, and must not kill or pause that node before it.`;
}

export function repeatHint({ point, client, nth, attempt }: OnlyRun): string {
  const fields = [
    `point: '${point}'`,
    ...(client === undefined
      ? []
      : [`client: ${/['\\]/.test(client) ? JSON.stringify(client) : `'${client}'`}`]),
    `nth: ${nth}`,
    ...(attempt === undefined ? [] : [`attempt: '${attempt}'`]),
  ];
  return `To repeat only this run, pass { only: { ${fields.join(', ')} } }.`;
}

/** Lists a client's writes by number, each on a line that follows the preceding text. */
export function clientWritesText(attempts: readonly Attempt[], client: string): string {
  const own = attempts.filter((attempt) => attempt.isSelected && attempt.client === client);
  const writes = own.filter(({ nth }, at) => nth !== own[at - 1]?.nth);
  const lines = writes.slice(0, LISTED_MAX).map(({ nth, text }) => `\n  ${nth}. ${text}`);
  const more = writes.length > LISTED_MAX ? `\n  and ${writes.length - LISTED_MAX} more` : '';
  return `Writes of this client in the run: ${writes.length}${lines.join('')}${more}`;
}

export function unsupportedText(commands: readonly string[]): string {
  const names = commands.map((name) => name.toUpperCase()).join(', ');
  const allowed = commands.map((name) => `'${name}'`).join(', ');
  return `The program sent ${names}, which Quorumlab does not support, so that part of it was not tested. If it works without them, pass { allowUnsupported: [${allowed}] }.`;
}
