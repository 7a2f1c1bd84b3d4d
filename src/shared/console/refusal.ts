// Decides whether a command can run, for the backend and the window alike.

import {
  type ClusterEngine,
  linkRefusal,
  PROFILES,
  supports,
} from '../../../engine/protocol/control/engine-profile.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { AddonCluster } from '../addon-cluster.ts';
import { NOT_IN_AUTOPLAY } from '../autoplay.ts';
import type { Mode } from '../mode.ts';
import { clientOf } from './client-name.ts';
import type { ConsoleCommand } from './command.ts';
import { COMMAND_TABLE, isStaleRead } from './command-table.ts';
import { redisUnavailable } from './equivalents.ts';
import { stateObstacle } from './state-obstacle.ts';

export interface Refusal {
  /** `UNSUPPORTED`: the command never works on this cluster, so its control is absent. Other codes disable it. */
  code:
    | 'UNSUPPORTED'
    | 'REPLAY'
    | 'STEP_MODE'
    | 'WRONG_STATE'
    | 'NOTHING_HELD'
    | 'TEST_RUNNING'
    | 'CAUSE_HIDDEN';
  reason: string;
}

export const NOT_WHEN_ATTACHED = 'This action is not available on an attached cluster.';
export const IN_REPLAY = 'The window shows a replay. Press Esc to return to the live cluster.';
export const CAUSE_IS_HIDDEN =
  'This is not available while the lesson hides the cause. Answer or skip its question first.';

const LOAD_COMMANDS: readonly ConsoleCommand['type'][] = ['load', 'loadDemo', 'loadStop'];

/** Returns null if the backend accepts the command in the state that `view` shows. */
export function refusalOf(command: ConsoleCommand, mode: Mode, view: ClusterView): Refusal | null {
  if (mode.isAutoplay && COMMAND_TABLE[command.type].isLockedInAutoplay)
    return { code: 'UNSUPPORTED', reason: NOT_IN_AUTOPLAY };
  const obstacle =
    modeRefusalOf(command, mode) ?? concealmentRefusal(command, view) ?? stateObstacle(command, mode, view);
  return typeof obstacle === 'string' ? { code: 'WRONG_STATE', reason: obstacle } : obstacle;
}

function concealmentRefusal({ type }: ConsoleCommand, { isConcealed }: ClusterView): Refusal | null {
  const isAllowed = !isConcealed || COMMAND_TABLE[type].isClient || LOAD_COMMANDS.includes(type);
  return isAllowed ? null : { code: 'CAUSE_HIDDEN', reason: CAUSE_IS_HIDDEN };
}

/** The part of `refusalOf` that also applies to the stored lines of lessons and links. */
export function modeRefusalOf(command: ConsoleCommand, mode: Mode): Refusal | null {
  const reason = unsupportedReason(command, mode);
  if (reason !== null) return { code: 'UNSUPPORTED', reason };
  if (mode.time === 'past') return { code: 'REPLAY', reason: IN_REPLAY };
  if (command.type === 'redis' && mode.time === 'stepping')
    return { code: 'STEP_MODE', reason: redisUnavailable(command.argv[0], 'in step mode') };
  if (mode.cluster !== 'own') return null;
  const { needsTime, needsStepMode } = COMMAND_TABLE[command.type];
  if (needsTime && mode.time === 'stepping')
    return { code: 'STEP_MODE', reason: needsTimeText(needsTime, mode) };
  if (!needsStepMode || mode.time === 'stepping') return null;
  return {
    code: 'STEP_MODE',
    reason: 'Step mode is off. Run "step on" first, or "sandbox" to open a sandbox.',
  };
}

export function needsTimeText(subject: string, { cluster }: Mode): string {
  const wayOut = cluster === 'sandbox' ? 'sandbox close' : 'step off';
  return `${subject} is not available in step mode. Run "${wayOut}" first.`;
}

/** Returns why the engine does not support the command, without a full stop. */
export function engineRefusal(engine: ClusterEngine, command: ConsoleCommand): string | null {
  const profile = PROFILES[engine];
  if (command.type === 'link') return linkRefusal(profile, command.effect);
  if (command.type === 'redis' && !supports(profile, 'redis'))
    return redisUnavailable(command.argv[0], `on ${profile.label}`).slice(0, -1);
  const { needs } = COMMAND_TABLE[command.type];
  return (needs && profile.unsupported[needs]) ?? null;
}

function addonRefusal({ profile, commands, refusals }: AddonCluster, command: ConsoleCommand): string | null {
  const isForDisks = command.type === 'faultClear' && command.diskOnly;
  const needs = isForDisks ? 'disks' : COMMAND_TABLE[command.type].needs;
  const lacking = needs && profile.unsupported[needs];
  if (lacking !== undefined) return `${lacking}.`;
  if (clientOf(command) !== undefined) return 'This cluster has no named clients. Omit the name.';
  if (isStaleRead(command)) return 'This cluster has no stale reads. Omit --stale.';
  return commands.includes(command.type) ? null : (refusals[command.type] ?? refusals.default);
}

function unsupportedReason(command: ConsoleCommand, mode: Mode): string | null {
  const { isClient, isMove, needsSandbox, needsTime } = COMMAND_TABLE[command.type];
  if (mode.cluster === 'recording') return 'A recording cannot be changed.';
  if (mode.addon !== undefined) return addonRefusal(mode.addon, command);
  if (command.type === 'redis' && mode.cluster !== 'sandbox') return engineRefusal(mode.engine, command);
  if (mode.cluster === 'attached')
    return isClient || (command.type === 'sandboxOpen' && mode.hasOwnCluster) ? null : NOT_WHEN_ATTACHED;
  if (command.type === 'hold')
    return 'Holding a single message is available only for the programs of "quorumlab lab". Run "step on" to hold all messages.';
  if (mode.cluster === 'own') return engineRefusal(mode.engine, command) ?? needsSandbox ?? null;
  if (command.type === 'timingShow')
    return 'Timers do not run in a sandbox. Use "timeout" to fire one, and "rule" to switch pre-vote.';
  if (command.type === 'step' && !command.isOn)
    return 'A sandbox is always in step mode. Run "sandbox close" to return to your cluster.';
  return needsTime && !isMove ? needsTimeText(needsTime, mode) : null;
}
