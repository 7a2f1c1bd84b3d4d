// Shows an attached cluster, a sandbox or a lesson's temporary cluster in place of the user's, which keeps running meanwhile.
import type { AttachRequest, CallChannel, CallResult } from '../shared/contract.ts';
import { parseCallArgument } from '../shared/contract-schemas.ts';
import { answerCall, MEANT_FOR_ANOTHER, type WindowHost } from './backend.ts';
import { ComparisonRunner } from './durability/comparison-runner.ts';
import { HostSwitch } from './host-switch.ts';
import { LessonRouter } from './lessons/lesson-router.ts';
import { SandboxRouter } from './steps/sandbox-router.ts';
import { TemporaryLoader } from './temporary-loader.ts';
import { SearchRouter, type StartSearch } from './what-if/search-router.ts';

export interface SwitchableHostOptions {
  /** Of the panel's own cluster. */
  own: WindowHost;
  /** Rejects with a sentence when no member can be reached. */
  attach: (request: AttachRequest) => Promise<WindowHost>;
  /** Without it, `whatIf:search` is rejected. */
  startSearch?: StartSearch;
}

export function createSwitchableHost({ own, attach, startSearch }: SwitchableHostOptions): WindowHost {
  const shown = new HostSwitch(own);
  let attempt = 0;
  const searches = new SearchRouter(() => shown.current, startSearch);
  const comparisons = new ComparisonRunner(own.compareDurability);
  const show = (next: WindowHost) => {
    searches.cancel();
    void comparisons.cancel();
    const before = shown.current;
    shown.show(next);
    if (before !== own) before.close().catch((error: unknown) => console.error(error));
  };
  const attachTo = async (request: AttachRequest | undefined) => {
    attempt += 1;
    const mine = attempt;
    if (request === undefined) return;
    const next = await attach(request);
    if (mine === attempt) return show(next);
    await next.close();
    throw new Error('The attempt to attach was canceled.');
  };
  const hosts = { own, current: () => shown.current, show, loader: new TemporaryLoader() };
  const lessons = new LessonRouter(hosts);
  const sandboxes = new SandboxRouter(hosts);
  const call = async (channel: CallChannel, argument: unknown): Promise<unknown> => {
    if (channel in searches.handlers) return answerCall(searches.handlers, channel, argument);
    if (channel in comparisons.handlers) return answerCall(comparisons.handlers, channel, argument);
    const switching = hosts.loader.handle(channel, argument) ?? sandboxes.handle(channel, argument);
    if (switching !== null) return switching;
    const { current } = shown;
    if (channel === 'cluster:attach') await attachTo(parseCallArgument(channel, argument));
    else if (channel === 'cluster:detach') {
      if (current !== own) show(own);
    } else if (channel === 'lesson:start' && current.info.attached === null) await lessons.start(argument);
    else if (channel === 'lesson:restart') await lessons.restart(argument);
    else {
      // One that somebody else has started knows its own permissions.
      if (current.info.attached === null && isPermitted(argument)) throw new Error(MEANT_FOR_ANOTHER);
      return current.info.isStandIn && !sandboxes.isShown
        ? lessons.callTemporary(channel, argument)
        : current.call(channel, argument);
    }
    return undefined;
  };
  return {
    get info() {
      return shown.current.info;
    },
    call: <C extends CallChannel>(channel: C, argument: unknown) =>
      call(channel, argument) as Promise<CallResult<C>>,
    onBatch: shown.onBatch,
    onSwitched: shown.onSwitched,
    async close() {
      searches.cancel();
      await Promise.all([
        shown.current === own ? null : shown.current.close(),
        own.close(),
        comparisons.cancel(),
      ]);
    },
    killNow: () => own.killNow(),
  };
}

/** Only what changes a cluster that somebody else has started needs a permission. */
function isPermitted(argument: unknown): boolean {
  return (argument as { permitted?: unknown } | null | undefined)?.permitted !== undefined;
}
