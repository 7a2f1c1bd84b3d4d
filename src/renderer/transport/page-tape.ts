// Finds the recording in a page that `quorumlab recording html` has made. Such a page has no host, so its bridge answers a few calls
// by itself.
import { initialView } from '../../analysis/reducer/reduce.ts';
import type { AppInfo, Bridge, CallChannel, CallResult } from '../../shared/contract.ts';

export interface PageTape {
  bridge: Bridge;
  /** The Unix time in milliseconds at which the page opens, if its author chose one. */
  opensAt: number | null;
  /** Rejects when the recording cannot be read. */
  file(): Promise<File>;
}

/** Null when the page is the panel of a cluster. */
export function findPageTape(): PageTape | null {
  const link = document.querySelector<HTMLLinkElement>('link#tape');
  if (link === null) return null;
  const opensAt = Number(link.dataset.opensAt);
  return { bridge: NO_HOST, opensAt: Number.isFinite(opensAt) ? opensAt : null, file: () => unpack(link) };
}

async function unpack({ href, title }: HTMLLinkElement): Promise<File> {
  const { body } = await fetch(href);
  if (body === null) throw new Error('The recording in this page is missing.');
  const unpacked = new Response(body.pipeThrough(new DecompressionStream('gzip')));
  return new File([await unpacked.blob()], title);
}

const INFO: AppInfo = {
  ...{ name: 'Quorumlab', version: '', host: 'browser', platform: '', runtime: '' },
  ...{ dataDir: '', ephemeral: true, attached: null },
};

const ANSWERS: { readonly [C in CallChannel]?: () => CallResult<C> } = {
  'app:info': () => INFO,
  'cluster:view': () => initialView({ clusterId: '', at: Date.now(), processes: [] }),
  'tape:outline': () => ({ from: 0, to: 0, spans: [], marks: [], gaps: [] }),
};

const NO_HOST: Bridge = {
  call: async (channel) => {
    const answer = ANSWERS[channel];
    if (answer === undefined) throw new Error('This page plays a recording and has no live cluster.');
    return answer();
  },
  on: () => () => {},
};
