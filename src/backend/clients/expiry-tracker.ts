// Derives the TTL of the cards' key from the nodes' copies. A read does not report why a key is missing, so the tracker
// remembers the key's last version, and distinguishes an expiry from a deletion.

import { type ByteString, textFromByteString } from '../../../engine/protocol/bytes/byte-string.ts';
import type { KeyTtl, NodeTtl } from '../../analysis/model/key-ttl.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { KeyCopies, KeyCopy } from '../../shared/key-view.ts';
import type { AcknowledgedWrites } from './acknowledged-writes.ts';

export interface ExpiryTrackerOptions {
  acknowledged: Pick<AcknowledgedWrites, 'indexOf'>;
  /** Returns the Unix time in milliseconds, by the clock that the nodes use. */
  now: () => number;
  onChange: (keyTtl: KeyTtl | null) => void;
}

interface Version {
  key: ByteString;
  revision: number;
  /** Null if this version has no TTL, or was removed before its TTL had elapsed. */
  expiresAt: number | null;
}

export class ExpiryTracker {
  readonly #options: ExpiryTrackerOptions;
  /** The newest version that any node has returned. */
  #newest: Version | null = null;
  #reported: KeyTtl | null = null;

  constructor(options: ExpiryTrackerOptions) {
    this.#options = options;
  }

  /** Takes the copies that have just been read, or null if the cards have no key. */
  take(read: KeyCopies | null): void {
    if (this.#newest?.key !== read?.key) this.#newest = null;
    const keyTtl = read && this.#ttlOf(read);
    if (sameJson(keyTtl, this.#reported)) return;
    this.#reported = keyTtl;
    this.#options.onChange(keyTtl);
  }

  #ttlOf({ key, copies }: KeyCopies): KeyTtl | null {
    for (const { record } of copies)
      if (record !== null && record.revision > (this.#newest?.revision ?? 0))
        this.#newest = { key, revision: record.revision, expiresAt: record.expiresAt };
    const newest = this.#newest;
    if (newest === null) return null;
    const hasRemoved = ({ record, index }: KeyCopy): boolean => record === null && index > newest.revision;
    if (copies.some(hasRemoved) && this.#wasDeleted(newest)) newest.expiresAt = null;
    const nodes = copies.flatMap((copy): NodeTtl[] => {
      const isExpired = hasRemoved(copy);
      const expiresAt = isExpired ? newest.expiresAt : (copy.record?.expiresAt ?? null);
      return expiresAt === null ? [] : [{ nodeId: copy.nodeId, expiresAt, isExpired }];
    });
    return nodes.length === 0 ? null : { key, nodes };
  }

  #wasDeleted({ key, revision, expiresAt }: Version): boolean {
    const { acknowledged, now } = this.#options;
    const text = textFromByteString(key);
    return (
      (expiresAt !== null && now() < expiresAt) || (text !== null && acknowledged.indexOf(text) > revision)
    );
  }
}
