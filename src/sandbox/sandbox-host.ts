// A memory host whose nodes follow Figure 2 of the Raft paper, with switches for its rules. See docs/internals/sandbox.md.

import type { SandboxRules } from '../../engine/protocol/control/stepping.ts';
import type { NodeVariant } from '../../engine/replica/runtime/node-variant.ts';
import type { MemoryDirectory } from './memory/memory-directory.ts';
import { createMemoryHost, type MemoryHost, type MemoryHostOptions } from './memory/memory-host.ts';
import type { CompiledEdits } from './rule-language/compile-rule.ts';
import { type BypassListener, sandboxRaftOptions } from './rules.ts';
import { type PageCache, sandboxDisk, withCachedEntries } from './sandbox-disk.ts';
import { previewState } from './state-preview.ts';

interface SandboxHostOptions extends Pick<MemoryHostOptions, 'seed' | 'epochMs' | 'realTime'> {
  onBypass?: BypassListener;
  edits?: () => CompiledEdits;
}

/** Nodes call `rules` for each decision, so a change applies immediately to running, paused and future nodes. */
export function createSandboxHost(
  rules: () => SandboxRules,
  { onBypass = () => {}, edits = () => ({}), ...options }: SandboxHostOptions = {},
): MemoryHost {
  const caches = new WeakMap<MemoryDirectory, PageCache>();
  return createMemoryHost({
    ...options,
    // A snapshot is taken only on request, and replaces every applied entry, as in Figure 12.
    configure: (config) => ({ ...config, snapshotLogBytes: 0, snapshotTrailingBytes: 0 }),
    onRewrite: (directory) => {
      caches.get(directory)?.discard();
      caches.delete(directory);
    },
    variantOf: (directory) => {
      const cache = caches.get(directory) ?? emptyCache(onBypass);
      caches.set(directory, cache);
      return sandboxVariant(rules, edits, cache, onBypass);
    },
  });
}

function emptyCache(onBypass: BypassListener): PageCache {
  return {
    entries: [],
    discard() {
      if (this.entries.length > 0) onBypass('fsync-before-reply');
      this.entries = [];
    },
  };
}

function sandboxVariant(
  rules: () => SandboxRules,
  edits: () => CompiledEdits,
  cache: PageCache,
  onBypass: BypassListener,
): NodeVariant {
  return {
    raftOptions: (raiseDiverged, onDecision) =>
      sandboxRaftOptions(rules, raiseDiverged, onBypass, { edits, onDecision }),
    wrapDisk: (disk) => sandboxDisk(disk, cache, () => rules()['fsync-before-reply']),
    withCachedEntries: (recovered) => withCachedEntries(recovered, cache),
    previewState,
    transfersLeadershipOnStop: false,
    advancesTime: false,
    // Two leaders of one term would draw two UIDs.
    drawsClusterUid: false,
  };
}
