// Writes a command and its reply as a drafted lesson needs them.

import type { ElectionTiming } from '../../../engine/protocol/control/election-timing.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleLine } from '../../analysis/model/console-line.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { COMMAND_TABLE } from '../../shared/console/command-table.ts';
import type { ConsoleReply } from '../../shared/contract.ts';
import { moveLine, words } from '../steps/move-line.ts';

const REPLY_CHARS_MAX = 100_000;

/** Returns the reply to a key command, which a run of the draft must repeat, unless it is too long to keep. */
export function keptReply(
  command: ConsoleCommand,
  reply: ConsoleReply | null,
): readonly ConsoleLine[] | undefined {
  if (reply === null || !COMMAND_TABLE[command.type].isClient) return undefined;
  return reply.lines.reduce((sum, { text }) => sum + text.length, 0) > REPLY_CHARS_MAX
    ? undefined
    : reply.lines;
}

/** Returns the line of a control's command, or null if it has none. */
export function commandLine(command: ConsoleCommand, view: ClusterView): string | null {
  switch (command.type) {
    case 'killLeader':
      return 'kill-leader';
    case 'killLeaderRepeat':
      return `kill-leader repeat ${command.rounds}`;
    case 'killLeaderStop':
      return 'kill-leader stop';
    case 'repair':
    case 'reset':
      return command.type;
    case 'step':
      return `step ${onOff(command.isOn)}`;
    case 'load': {
      const { ratePerSecond, clients, valueBytes, writeRatio } = command;
      return `load ${ratePerSecond || 'max'} --clients ${clients} --bytes ${valueBytes} --writes ${Math.round(writeRatio * 100)}`;
    }
    case 'loadDemo':
      return 'load demo';
    case 'loadStop':
      return 'load stop';
    case 'pace':
      return `pace ${command.factor}`;
    case 'timing':
      return timingLine(command.settings, command.pace);
    default:
      try {
        return moveLine(command, '', view) || null;
      } catch {
        // The command has a custom disk fault, or a role that no node has in `view`.
        return null;
      }
  }
}

function timingLine(settings: Partial<ElectionTiming>, pace: number | undefined): string {
  const { electionTimeoutMs, heartbeatIntervalMs, preVote, fastDetection } = settings;
  return words(
    'timing',
    electionTimeoutMs && `--election ${electionTimeoutMs.join('-')}`,
    heartbeatIntervalMs && `--heartbeat ${heartbeatIntervalMs}`,
    preVote !== undefined && `--pre-vote ${onOff(preVote)}`,
    fastDetection !== undefined && `--fast-detection ${onOff(fastDetection)}`,
    pace && `--pace ${pace}`,
  );
}

function onOff(isOn: boolean): string {
  return isOn ? 'on' : 'off';
}
