// What each command requires and does. Every classification of commands reads this table.

import type { Capability } from '../../../engine/protocol/control/engine-profile.ts';
import { isRead } from '../../../engine/protocol/operations/command.ts';
import { RESP_COMMANDS } from '../../../engine/protocol/redis/command-table.ts';
import type { ConsoleCommand, SteppingCommand } from './command.ts';

interface CommandTraits {
  /** The command needs only a client connection, so it works on an attached cluster. */
  isClient?: true;
  needs?: Capability;
  /** Set if Raft time must pass, unless the command is a move in a sandbox. The text is the subject of the error. */
  needsTime?: string;
  needsStepMode?: true;
  /** Set if the command works only in a sandbox. The text is the error elsewhere. */
  needsSandbox?: string;
  /** The process states of the target node in which the command works. `alive` includes paused and starting. */
  needsNode?: 'running' | 'alive' | 'paused' | 'any';
  /** A sandbox records the command, and can undo it and put it in a link. */
  isMove?: true;
  /** The name of the move in a goal's `allow`, if it is not the type. A move that only reads is `read`. */
  moveKind?: string;
  /** The command changes the rules or the starting state, so an unsolved challenge refuses it. */
  isLockedInChallenge?: true;
  /** The command leaves the cluster or discards the result of an incident, so a visitor of autoplay cannot run it. */
  isLockedInAutoplay?: true;
  /** The command goes to another position in the history, so it cannot be part of a challenge's solution. */
  seeks?: true;
  /** The target node loses its memory, and reads its files at its next start. */
  endsProcess?: true;
  /** A refusal depends on the nodes' periodic reports, which may not show the previous command yet. */
  readsReports?: true;
  isStepping?: true;
  readsOnly?: true;
  /** A lesson that is drafted from the console omits the command. */
  isUndrafted?: true;
}

const OPEN_ONE = 'Run "sandbox" to open one.';
const KEYS = { isClient: true, isMove: true, moveKind: 'write' } as const;
const QUERY = { isClient: true, readsOnly: true, isUndrafted: true } as const;
const NETWORK = { isMove: true } as const;
const DISK = { isMove: true, needs: 'disks' } as const;
const MEMBERS = {
  readsReports: true,
  isMove: true,
  moveKind: 'member',
  needs: 'members',
  needsTime: 'A membership change',
} as const;
const STEP = { isStepping: true, needs: 'steps' } as const;
const MESSAGES = { ...STEP, isMove: true, needsStepMode: true } as const;
const SANDBOX = { isStepping: true } as const;
const RULES = { ...SANDBOX, needsSandbox: `Rules can be changed only in a sandbox. ${OPEN_ONE}` } as const;
const HISTORY = {
  ...SANDBOX,
  isUndrafted: true,
  needsSandbox: `Undo, redo and play work only in a sandbox. ${OPEN_ONE}`,
} as const;

export const COMMAND_TABLE: Readonly<Record<ConsoleCommand['type'], CommandTraits>> = {
  operations: KEYS,
  at: KEYS,
  txn: KEYS,
  redis: { isClient: true },
  scan: { ...KEYS, readsOnly: true },
  ping: { ...KEYS, ...QUERY },
  watch: { ...QUERY, needsTime: 'A new watch' },
  unwatch: QUERY,
  status: QUERY,
  help: QUERY,
  memberList: QUERY,
  memberAdd: MEMBERS,
  memberPromote: MEMBERS,
  memberRemove: MEMBERS,
  memberReplace: {
    ...MEMBERS,
    needsSandbox:
      '"member replace" works only in a sandbox. Here, run "member add" and then "member remove".',
  },
  kill: { isMove: true, endsProcess: true, needsNode: 'alive' },
  killAt: { needs: 'killPoints', needsTime: 'A kill at a point of a write' },
  pause: { isMove: true, needsNode: 'running' },
  resume: { isMove: true, needsNode: 'paused' },
  restart: { isMove: true, endsProcess: true, needsNode: 'any' },
  stop: { isMove: true, endsProcess: true, needsNode: 'alive' },
  stepDown: { isMove: true, moveKind: 'step-down', needsNode: 'running' },
  campaign: { isMove: true, needsNode: 'running', needs: 'elections' },
  snapshot: { readsReports: true, isMove: true, needsNode: 'running', needs: 'snapshots' },
  killLeader: { needsTime: 'The failover test' },
  killLeaderRepeat: { needsTime: 'The failover test', isUndrafted: true },
  killLeaderStop: {},
  dismiss: { isUndrafted: true },
  wipe: { ...DISK, needsNode: 'any', needs: 'wipe' },
  corrupt: { ...DISK, readsReports: true, needsNode: 'any' },
  powerCut: { ...DISK, moveKind: 'power-cut', endsProcess: true, needsNode: 'running' },
  fault: { ...DISK, needsNode: 'running' },
  faultClear: { isMove: true, moveKind: 'fault', needsNode: 'running' },
  partition: NETWORK,
  link: NETWORK,
  healLinks: { ...NETWORK, readsReports: true, moveKind: 'heal' },
  heal: NETWORK,
  repair: { needs: 'disks', needsTime: 'Repair' },
  reset: { isMove: true, isLockedInChallenge: true, isLockedInAutoplay: true, isUndrafted: true },
  load: { needsTime: 'Load' },
  loadDemo: { needsTime: 'Load', isUndrafted: true },
  loadStop: {},
  pace: { needsTime: 'Changing the speed', isLockedInAutoplay: true },
  timing: { needs: 'timing', needsTime: 'Changing the timing', isLockedInAutoplay: true },
  timingShow: { needs: 'timing', readsOnly: true, isUndrafted: true },
  step: { ...STEP, isLockedInAutoplay: true },
  hold: STEP,
  messages: { ...STEP, needsStepMode: true, readsOnly: true, isUndrafted: true },
  deliver: MESSAGES,
  drop: MESSAGES,
  duplicate: MESSAGES,
  settle: MESSAGES,
  timeout: { ...MESSAGES, needsNode: 'running' },
  rule: { ...RULES, isMove: true, isLockedInChallenge: true },
  ruleList: { ...RULES, readsOnly: true, isUndrafted: true },
  retry: {
    ...SANDBOX,
    isMove: true,
    needsNode: 'running',
    needsSandbox: `"retry" works only in a sandbox. ${OPEN_ONE}`,
  },
  logs: {
    ...SANDBOX,
    isMove: true,
    isLockedInChallenge: true,
    needsSandbox: `"logs" sets the logs of a sandbox. ${OPEN_ONE}`,
  },
  sandboxOpen: { ...SANDBOX, isLockedInAutoplay: true, isUndrafted: true },
  sandboxReset: {
    ...SANDBOX,
    isMove: true,
    isLockedInChallenge: true,
    needsSandbox: `No sandbox is open. ${OPEN_ONE}`,
  },
  sandboxClose: {
    ...SANDBOX,
    isLockedInAutoplay: true,
    isUndrafted: true,
    needsSandbox: 'No sandbox is open.',
  },
  undo: { ...HISTORY, seeks: true },
  redo: { ...HISTORY, seeks: true },
  jump: { ...HISTORY, seeks: true },
  play: HISTORY,
};

export function isSteppingCommand(command: ConsoleCommand): command is SteppingCommand {
  return COMMAND_TABLE[command.type].isStepping === true;
}

/** Returns whether the command leaves the cluster and its keys unchanged. */
export function readsOnly(command: ConsoleCommand): boolean {
  if (command.type === 'at') return readsOnly(command.command);
  if (command.type === 'redis') return RESP_COMMANDS.get(command.argv[0])?.flags.includes('write') === false;
  if (command.type === 'operations') return command.operations.every((each) => isRead(each.command));
  if (command.type !== 'txn') return COMMAND_TABLE[command.type].readsOnly === true;
  const { success = [], failure = [] } = command.request;
  return [...success, ...failure].every((each) => isRead(each.command));
}
