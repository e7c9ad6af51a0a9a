/** Holds snapshots open while peers download them, so that they stay readable even if deleted. */
import { requires } from '@rsl/contracts';
import { OverloadedError } from '@rsl/core';
import { snapshotGoneError, type SnapshotMeta, type SnapshotReader } from '@rsl/core/protocol';
import type { SnapshotRequest } from '../messages.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';

/** The largest chunk that a peer can request. */
const readBytesMax = 16 * 1024 * 1024;

export class ReaderPool {
  readonly #catalog: SnapshotCatalog;
  readonly #readersMax: number;
  readonly #readers = new Map<string, SnapshotReader>(); // Keyed by the snapshot's digest.

  constructor(catalog: SnapshotCatalog, readersMax: number) {
    this.#catalog = catalog;
    this.#readersMax = readersMax;
  }

  /**
   * Reads a range of a snapshot, opening the snapshot if necessary. Rejects with RSL_SNAPSHOT_GONE,
   * RSL_SNAPSHOT_CORRUPT, RSL_OVERLOADED or a storage error.
   */
  async read(request: SnapshotRequest & { kind: 'read' }): Promise<Uint8Array> {
    const { bytesMax, digest, offset } = request;
    requires(() => bytesMax <= readBytesMax, 'reader-1: the size of a read is bounded');
    const reader = this.#readers.get(digest) ?? (await this.#openReader(digest));
    const length = Math.max(0, Math.min(bytesMax, reader.meta.bytes - offset));
    const firstPart = await reader.read(offset, length);
    if (firstPart.length === length) return firstPart;
    const bytes = new Uint8Array(length);
    bytes.set(firstPart);
    for (let filled = firstPart.length; filled < length;) {
      const part = await reader.read(offset + filled, length - filled);
      bytes.set(part, filled);
      filled += part.length;
    }
    return bytes;
  }

  metaOf(digest: string): SnapshotMeta | undefined {
    return this.#readers.get(digest)?.meta ?? this.#catalog.findByDigest(digest);
  }

  async release(digest: string): Promise<void> {
    const reader = this.#readers.get(digest);
    this.#readers.delete(digest);
    await reader?.close();
  }

  async close(): Promise<void> {
    for (const digest of this.#readers.keys()) await this.release(digest);
  }

  async #openReader(digest: string): Promise<SnapshotReader> {
    const meta = this.#catalog.findByDigest(digest);
    if (meta === undefined) throw snapshotGoneError({ digest });
    if (this.#readers.size >= this.#readersMax) {
      const reason = `too many open snapshots (readersMax = ${this.#readersMax}); retry later`;
      throw new OverloadedError('readersMax', reason);
    }
    const reader = await this.#catalog.store.open(meta);
    this.#readers.set(digest, reader);
    return reader;
  }
}
