// A memory host whose nodes follow Figure 2 of the Raft paper, with switches for its rules. See docs/internals/sandbox.md.

import type { SandboxRules } from '../../engine/protocol/control/stepping.ts';
import type { NodeVariant } from '../../engine/replica/runtime/node-variant.ts';
import type { MemoryDirectory } from './memory/memory-directory.ts';
import { createMemoryHost, type MemoryHost, type MemoryHostOptions } from './memory/memory-host.ts';
import type { CompiledEdits } from './rule-language/compile-rule.ts';
import { type BypassListener, sandboxRaftOptions, savedParts } from './rules.ts';
import { isTakenBack, type PageCache, restartState, sandboxDisk } from './sandbox-disk.ts';
import { previewState } from './state-preview.ts';

interface SandboxHostOptions extends Pick<MemoryHostOptions, 'seed' | 'epochMs' | 'realTime' | 'emulation'> {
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
      const cache = caches.get(directory) ?? emptyCache(edits, onBypass);
      caches.set(directory, cache);
      return sandboxVariant(rules, edits, cache, onBypass);
    },
  });
}

function emptyCache(edits: () => CompiledEdits, onBypass: BypassListener): PageCache {
  return {
    entries: [],
    hardState: null,
    lastIndex: Number.POSITIVE_INFINITY,
    discard() {
      if (this.entries.length > 0) onBypass(savedParts(edits()).log ? 'fsync-before-reply' : 'persistence');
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
  const onCut = (lastIndex: number): void => {
    cache.lastIndex = lastIndex;
  };
  return {
    raftOptions: (raiseDiverged, onDecision) =>
      sandboxRaftOptions(rules, raiseDiverged, onBypass, { edits, onDecision, onCut }),
    wrapDisk: (disk) => {
      const saved = savedParts(edits());
      const recovered = restartState(disk.recovered, cache, saved);
      if (!saved.log) cache.discard();
      if (isTakenBack(recovered.hardState, cache.hardState ?? disk.recovered.hardState)) {
        onBypass('persistence');
        cache.hardState = recovered.hardState;
      }
      return sandboxDisk(
        disk,
        recovered,
        cache,
        () => rules()['fsync-before-reply'] && savedParts(edits()).log,
      );
    },
    recover: (recovered) => restartState(recovered, cache, savedParts(edits())),
    previewState,
    transfersLeadershipOnStop: false,
    advancesTime: false,
    // Two leaders of one term would draw two UIDs.
    drawsClusterUid: false,
  };
}
