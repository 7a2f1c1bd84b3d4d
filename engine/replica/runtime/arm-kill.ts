// Arms a kill point or a run of a sweep on a node.

import type { Keyspace } from '../../kv/keyspace.ts';
import type { Clock } from '../../platform/clock.ts';
import type { TriggerTokens } from '../../protocol/control/client-fault.ts';
import type { KillPoint, KillPointHost, KillTrigger } from '../../protocol/control/kill-point.ts';
import { hasChanged } from '../../protocol/control/sweep.ts';
import type { Raft } from '../../raft/raft.ts';
import { type RequestInterceptor, writesOf } from '../../server/requests/request-interceptor.ts';
import { SweepStriker } from '../../server/requests/sweep-striker.ts';
import { KillPointDetector, type KillSelector, WriteCounter } from '../driver/kill-point-detector.ts';
import type { Replica } from '../replica.ts';

export interface KillParts {
  raft: Raft;
  clock: Clock;
  keyspace: Keyspace;
  replica: Replica;
  interceptor: RequestInterceptor | undefined;
  killPoints: KillPointHost | undefined;
  tokens: TriggerTokens | undefined;
  /** Called when the node has stopped working, and is about to be killed. */
  onSilenced(): void;
}

/** Replaces the armed trigger. Null disarms the node. */
export function armKill(parts: KillParts, trigger: KillTrigger | null): void {
  const { raft, clock, replica, interceptor, killPoints } = parts;
  const { loop } = replica;
  loop.inspector = null;
  loop.holdMessages(false);
  interceptor?.isolate(null);
  if (trigger === null || killPoints === undefined) return;
  const striker = strikerOf(parts, trigger);
  interceptor?.isolate(striker ?? writesOf(trigger.keys));
  const kill = killOf(trigger, killPoints, striker);
  if (kill === null) return;
  loop.inspector = new KillPointDetector({
    ...kill,
    raft,
    loop,
    onReached(entry) {
      if (killPoints.kill(trigger.tokenPath, { ...entry, at: clock.wallTime() })) {
        striker?.killed();
        // The ports stay open, so clients and peers see only the kill.
        replica.silence();
        for (const connection of replica.clients.connections)
          if (connection.interceptor !== null) connection.withholdReplies();
        parts.onSilenced();
      }
      armKill(parts, null);
    },
  });
}

function strikerOf(parts: KillParts, { sweep, keys, tokenPath }: KillTrigger): SweepStriker | null {
  const journal = sweep && parts.killPoints?.journalOf?.(tokenPath);
  if (sweep === undefined || journal === undefined) return null;
  return new SweepStriker({
    nodeId: parts.raft.id,
    clock: parts.clock,
    history: parts.keyspace.history,
    journal,
    keys,
    target: sweep.target,
    claim: () => parts.tokens?.claim(tokenPath) === true,
    onStrike: (strike) => parts.interceptor?.onStrike(strike),
  });
}

/** Returns null if the sweep's fault is no kill. */
function killOf(
  trigger: KillTrigger,
  killPoints: KillPointHost,
  striker: SweepStriker | null,
): { point: KillPoint; selector: KillSelector } | null {
  const target = trigger.sweep?.target;
  if (!target || striker === null)
    return {
      point: trigger.point,
      selector: new WriteCounter(trigger, killPoints.tallyOf(trigger.tokenPath)),
    };
  const { point, awaitsChange } = target;
  if (point !== 'before-replication' && point !== 'after-commit') return null;
  const selector: KillSelector = {
    isDue: ({ index }) => striker.isTargetEntry(index),
    confirm: awaitsChange ? (index) => hasChanged(striker.changedBy(index)) : undefined,
    appendedForwarded: (from, firstIndex) => striker.appendedForwarded(from, firstIndex),
  };
  return { point, selector };
}
