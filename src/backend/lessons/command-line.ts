// Writes the command of a control as a console line.

import type { ElectionTiming } from '../../../engine/protocol/control/election-timing.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { moveLine, words } from '../steps/move-line.ts';

/** Returns null if the command has no line. */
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
