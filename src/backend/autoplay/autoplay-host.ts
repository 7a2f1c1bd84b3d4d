// The backend during autoplay. It never opens the user's cluster and has no means to attach to another one, and it
// forwards only the calls that visitor-calls.ts allows.
import type { SandboxKind } from '../../../engine/protocol/control/stepping.ts';
import { NOT_IN_AUTOPLAY } from '../../shared/autoplay.ts';
import type { CallChannel, CallResult } from '../../shared/contract.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { answerCall, type CallHandlers, type WindowHost } from '../backend.ts';
import type { PanelHost } from '../cluster-backend.ts';
import { HostSwitch } from '../host-switch.ts';
import { TemporaryClusters } from '../temporary-clusters.ts';
import { Player } from './player.ts';
import { loadPlaylist } from './playlist.ts';
import { VISITOR_ACCESS } from './visitor-calls.ts';

export interface AutoplayOptions {
  /** The lessons to play. Without any, the tour plays. */
  lessons: readonly string[];
  readLesson: (name: string) => Promise<string>;
  /** Starts a temporary cluster whose `info` has `isAutoplay`. */
  createCluster: (nodes: number, sandbox: SandboxKind | undefined) => Promise<PanelHost>;
  onFailure: (text: string) => void;
  /** Called when the exit key is pressed. */
  onExit: () => void;
}

/** Resolves when the first lesson has started. Rejects with a UsageError if a lesson is missing or invalid. */
export async function createAutoplayHost(options: AutoplayOptions): Promise<WindowHost> {
  const playlist = await loadPlaylist(options.lessons, options.readLesson);
  const clusters = new TemporaryClusters(options.createCluster);
  const openCluster = ({ nodes, sandbox }: Lesson) => clusters.open(nodes, sandbox || undefined);
  const shown = new HostSwitch(await openCluster(playlist[0].lesson));
  const player = new Player({ playlist, shown, openCluster, onFailure: options.onFailure });
  const close = (): Promise<void> => {
    player.stop();
    return clusters.close();
  };
  try {
    await player.start();
  } catch (error) {
    await close();
    throw error;
  }
  const handlers: CallHandlers<Extract<CallChannel, `autoplay:${string}`>> = {
    'autoplay:state': () => player.state,
    'autoplay:pause': () => {
      player.pause();
      return player.state;
    },
    'autoplay:exit': () => void options.onExit(),
  };
  return {
    get info() {
      return shown.current.info;
    },
    async call<C extends CallChannel>(channel: C, argument: unknown): Promise<CallResult<C>> {
      if (channel in handlers) return answerCall(handlers, channel, argument);
      const access = VISITOR_ACCESS[channel as keyof typeof VISITOR_ACCESS];
      if (access === 'rejected') throw new Error(NOT_IN_AUTOPLAY);
      if (access !== 'read') player.pause({ isChange: access === 'change' });
      return shown.current.call(channel, argument);
    },
    onBatch: shown.onBatch,
    onSwitched: shown.onSwitched,
    close,
    killNow: () => clusters.killNow(),
  };
}
