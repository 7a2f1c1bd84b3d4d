// Derives the TTL of the cards' key from the nodes' copies. A read does not report why a key is missing, so the tracker
// remembers the key's last version, and looks up its removal in the change history of a node.

import type { Client } from '../../../engine/client/client-api.ts';
import { startTimer, unref } from '../../../engine/client/timer.ts';
import { type ByteString, textFromByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { KeyTtl, NodeTtl } from '../../analysis/model/key-ttl.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { KeyCopies, KeyCopy } from '../../shared/key-view.ts';
import type { AcknowledgedWrites } from './acknowledged-writes.ts';

const LOOKUP_MS_MAX = 5000;

/** The copies of the key that the cards show. `isTyped`: the key was part of a console command. */
export type CardCopies = KeyCopies & { isTyped: boolean };

export interface ExpiryTrackerOptions {
  acknowledged: Pick<AcknowledgedWrites, 'indexOf'>;
  /** Creates a client of one node. The caller must close it. */
  clientAt: (nodeId: NodeId) => Client;
  onChange: (keyTtl: KeyTtl | null) => void;
}

interface Version {
  key: ByteString;
  revision: number;
  /** Null if this version has no TTL, or was removed without a report of its expiry. */
  expiresAt: number | null;
  /** Absent until a node is seen without the key. */
  removal?: 'pending' | 'known';
}

export class ExpiryTracker {
  readonly #options: ExpiryTrackerOptions;
  /** The newest version that any node has returned. */
  #newest: Version | null = null;
  #read: CardCopies | null = null;
  #reported: KeyTtl | null = null;

  constructor(options: ExpiryTrackerOptions) {
    this.#options = options;
  }

  /** Takes the copies that have just been read, or null if the cards have no key. */
  take(read: CardCopies | null): void {
    this.#read = read;
    if (this.#newest?.key !== read?.key) this.#newest = null;
    if (read !== null) this.#follow(read);
    if (this.#newest?.removal === 'pending') return;
    const keyTtl = read && this.#newest && ttlOf(read, this.#newest);
    if (sameJson(keyTtl, this.#reported)) return;
    this.#reported = keyTtl;
    this.#options.onChange(keyTtl);
  }

  #follow({ key, copies }: KeyCopies): void {
    for (const { record } of copies)
      if (record !== null && record.revision > (this.#newest?.revision ?? 0))
        this.#newest = { key, revision: record.revision, expiresAt: record.expiresAt };
    const newest = this.#newest;
    if (newest === null || newest.expiresAt === null) return;
    const removed = copies.find((copy) => hasRemoved(copy, newest));
    if (removed === undefined) return;
    const text = textFromByteString(key);
    // A watch accepts only a key that is text. After a later write, this version no longer explains the key's absence.
    if (text === null || this.#options.acknowledged.indexOf(text) > newest.revision) newest.expiresAt = null;
    else if (newest.removal === undefined) void this.#lookUpRemoval(newest, text, removed.nodeId);
  }

  async #lookUpRemoval(version: Version, key: string, nodeId: NodeId): Promise<void> {
    version.removal = 'pending';
    const hasExpired = await this.#hasExpired(key, version.revision, nodeId).catch(() => false);
    if (!hasExpired) version.expiresAt = null;
    version.removal = 'known';
    this.take(this.#read);
  }

  /** Returns whether the node reports that the key's first removal after `revision` was an expiry. */
  async #hasExpired(key: string, revision: number, nodeId: NodeId): Promise<boolean> {
    const client = this.#options.clientAt(nodeId);
    const timer = unref(startTimer(() => client.close(), LOOKUP_MS_MAX));
    try {
      for await (const { type, expired } of client.watch({ key, fromRevision: revision + 1 }))
        if (type !== 'put') return expired;
      return false;
    } finally {
      clearTimeout(timer);
      client.close();
    }
  }
}

function hasRemoved({ record, index }: KeyCopy, { revision }: Version): boolean {
  return record === null && index > revision;
}

function ttlOf({ key, copies, isTyped }: CardCopies, newest: Version): KeyTtl | null {
  const nodes = copies.flatMap((copy): NodeTtl[] => {
    const isExpired = hasRemoved(copy, newest);
    const expiresAt = isExpired ? newest.expiresAt : (copy.record?.expiresAt ?? null);
    return expiresAt === null ? [] : [{ nodeId: copy.nodeId, expiresAt, isExpired }];
  });
  return nodes.length === 0 ? null : { key, nodes, ...(!isTyped && { isPrivate: true }) };
}
