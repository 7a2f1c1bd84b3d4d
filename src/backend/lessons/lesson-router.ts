// Runs a lesson on a temporary cluster that is shown until the lesson closes, unless the user moves a lesson file to their own.
import type { CallChannel } from '../../shared/contract.ts';
import { parseCallArgument } from '../../shared/contract-schemas.ts';
import type { Hosts } from '../steps/sandbox-router.ts';
import { ANOTHER_LESSON, NeedsNewCluster } from './lesson-runner.ts';

export class LessonRouter {
  readonly #hosts: Hosts;
  #isOpening = false;
  /** The request that started the latest lesson. */
  #request: unknown;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
  }

  /** `request` is the argument of `lesson:start`. */
  async start(request: unknown): Promise<void> {
    const { own, current, show } = this.#hosts;
    const isRunning =
      current() !== own && (await current().call('cluster:view', undefined)).lesson?.ended === null;
    const { replace, ...which } = parseCallArgument('lesson:start', request);
    if ((isRunning && !replace) || this.#isOpening) throw new Error(ANOTHER_LESSON);
    try {
      await own.call('lesson:start', request);
    } catch (error) {
      if (!(error instanceof NeedsNewCluster) || ('text' in which && which.onOwnCluster)) throw error;
      if (this.#isOpening) throw new Error(ANOTHER_LESSON);
      this.#isOpening = true;
      return await this.#startOnTemporary(error, request).finally(() => {
        this.#isOpening = false;
      });
    }
    this.#request = request;
    if (current().info.isStandIn) show(own);
  }

  /** `request` is the argument of `lesson:restart`. A lesson that no longer fits its cluster gets a temporary one. */
  async restart(request: unknown): Promise<void> {
    const { own, current, show } = this.#hosts;
    const host = current();
    const hasLesson = async (): Promise<boolean> =>
      (await host.call('cluster:view', undefined)).lesson !== null;
    const isTemporary = host !== own && (await hasLesson());
    const kept = await host.call('lesson:work', undefined);
    const startAgain = (onOwnCluster: boolean): Promise<void> => {
      const first = parseCallArgument('lesson:start', this.#request);
      return this.start({
        ...first,
        ...('text' in first && { onOwnCluster }),
        replace: true,
        step: undefined,
        work: kept?.work,
        kept: kept === null ? [] : [kept.work],
      });
    };
    try {
      if (isTemporary && parseCallArgument('lesson:restart', request)?.onOwnCluster) await startAgain(true);
      else
        await host.call('lesson:restart', undefined).catch((error: unknown) => {
          if (!(error instanceof NeedsNewCluster)) throw error;
          return startAgain(false);
        });
    } catch (error) {
      // A failed restart closes the lesson.
      if (isTemporary && current() === host && !(await hasLesson())) show(own);
      throw error;
    }
  }

  /** Forwards a call to the temporary cluster, and returns to the user's cluster if the call ends the lesson. */
  async callTemporary(channel: CallChannel, argument: unknown): Promise<unknown> {
    const { own, current, show } = this.#hosts;
    const temporary = current();
    if (channel === 'lesson:stop') return show(own);
    const result = await temporary.call(channel, argument);
    // A reset ends the lesson, and the console can request one too.
    if (current() === temporary && (channel === 'command' || channel === 'console:execute')) {
      const { lesson } = await temporary.call('cluster:view', undefined);
      if (lesson === null && current() === temporary) show(own);
    }
    return result;
  }

  async #startOnTemporary(mismatch: NeedsNewCluster, request: unknown): Promise<void> {
    const { own, current, show, loader } = this.#hosts;
    if (own.openTemporary === undefined) throw mismatch;
    const before = current();
    const opening = own.openTemporary(mismatch.nodes, { sandbox: mismatch.sandbox });
    const temporary = await loader.load(opening, async (host) => {
      await host.call('lesson:start', { ...parseCallArgument('lesson:start', request), pace: mismatch.pace });
      if (current() !== before)
        throw new Error('The lesson was canceled because the window switched clusters.');
    });
    if (temporary === null) return;
    this.#request = request;
    show(temporary);
  }
}
