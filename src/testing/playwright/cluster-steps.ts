// Shows each fault of a test cluster as a step of Playwright's report.
import { inspect } from 'node:util';
import { test } from '@playwright/test';
import type { ArmedKill, TestCluster } from '../test-cluster.ts';

const IS_STEP: Record<keyof TestCluster, boolean> = {
  addresses: false,
  addressOf: false,
  sentinel: false,
  leader: false,
  client: false,
  windowUrl: false,
  requests: false,
  saveRecording: false,
  stop: false,
  kill: true,
  killAt: true,
  loseRequest: true,
  loseReply: true,
  holdRequest: true,
  releaseRequests: true,
  pause: true,
  restart: true,
  cutOff: true,
  slowLinks: true,
  dropMessages: true,
  slowDisk: true,
  fillDisk: true,
  diskFault: true,
  corruptRecord: true,
  wipe: true,
  cutPower: true,
  run: true,
  heal: true,
};

export function callTitle(name: string, args: readonly unknown[]): string {
  return `${name}(${args.map((argument) => inspect(argument, { breakLength: Infinity })).join(', ')})`;
}

export function withSteps(cluster: TestCluster): TestCluster {
  return new Proxy(cluster, {
    get(_, name: keyof TestCluster) {
      const member: unknown = cluster[name];
      if (typeof member !== 'function') return member;
      if (IS_STEP[name] !== true) return member.bind(cluster);
      return (...args: unknown[]) => {
        const call = async (): Promise<unknown> => {
          const result: unknown = await member.apply(cluster, args);
          if (name === 'killAt') noteWhenKilled(result as ArmedKill);
          else if (name === 'releaseRequests') await note(`Released: ${result}`);
          else if (typeof result === 'number' || Array.isArray(result))
            await note(
              `Affected ${[result]
                .flat()
                .map((nodeId) => `n${nodeId}`)
                .join(', ')}`,
            );
          return result;
        };
        // A boxed step has the location of its caller's caller, which is the test.
        return test.step(callTitle(`cluster.${name}`, args), call, { box: true });
      };
    },
  });
}

function noteWhenKilled({ killed }: ArmedKill): void {
  // The cluster itself reports a kill that never fired.
  killed.then((nodeId) => note(`Killed n${nodeId}`)).catch(() => undefined);
}

/** Adds a step without content, because the title of a step cannot include its result. */
async function note(title: string): Promise<void> {
  await test.step(title, () => undefined);
}
