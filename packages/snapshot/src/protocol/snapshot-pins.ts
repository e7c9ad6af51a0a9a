/**
 * A *pin* keeps a snapshot readable for the peers that download it, and retains the log after it.
 * A peer holds at most one pin. It releases the pin once it has caught up, because until then it
 * needs the slots after the snapshot. Otherwise the pin expires `pinMs` after the download's last
 * progress.
 */
import { ensures } from '@rsl/contracts';
import type { ReplicaId } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';

interface Download {
  /** The end offset of the furthest range that the peer has requested. */
  endOffset: number;
  /** When this peer's pin expires, unless the peer requests a further range. */
  readonly expiresAtMs: number;
}

interface Pin {
  readonly meta: SnapshotMeta;
  readonly downloads: Map<ReplicaId, Download>;
}

export class SnapshotPins {
  readonly #pinMs: number;
  readonly #pinsMax: number;
  readonly #pins = new Map<string, Pin>();

  constructor({ pinMs, pinsMax }: { readonly pinMs: number; readonly pinsMax: number }) {
    this.#pinMs = pinMs;
    this.#pinsMax = pinsMax;
  }

  get snapshots(): readonly SnapshotMeta[] {
    return [...this.#pins.values()].map(({ meta }) => meta);
  }

  /** Pins `meta` for a read that ends at `endOffset`. Returns false if `pinsMax` is reached. */
  tryPin(peer: ReplicaId, meta: SnapshotMeta, endOffset: number, nowMs: number): boolean {
    const pin = this.#pins.get(meta.digest) ?? { meta, downloads: new Map<ReplicaId, Download>() };
    // Even if the request is refused, the peer has given up its other snapshot.
    for (const other of this.#pins.values()) if (other !== pin) other.downloads.delete(peer);
    if (!this.#pins.has(meta.digest) && this.#pins.size >= this.#pinsMax) return false;
    this.#pins.set(meta.digest, pin);
    // Only progress extends the pin, so repeating one request cannot hold it forever.
    if (endOffset > (pin.downloads.get(peer)?.endOffset ?? 0))
      pin.downloads.set(peer, { endOffset, expiresAtMs: nowMs + this.#pinMs });
    ensures(
      () => this.#pins.size <= this.#pinsMax,
      'serve-1: at most pinsMax snapshots are pinned',
    );
    return true;
  }

  /** Counts the peer's next request as progress, because its download may start over. */
  resetProgress(peer: ReplicaId): void {
    for (const { downloads } of this.#pins.values()) {
      const download = downloads.get(peer);
      if (download !== undefined) download.endOffset = 0;
    }
  }

  unpin(peer: ReplicaId, digest: string): void {
    this.#pins.get(digest)?.downloads.delete(peer);
  }

  /** Unpins a snapshot for all peers. Returns true if it was pinned. */
  drop(digest: string): boolean {
    return this.#pins.delete(digest);
  }

  /** Removes expired downloads. Returns the digests of the snapshots that the caller must close. */
  sweep(nowMs: number): string[] {
    const released: string[] = [];
    for (const [digest, { downloads }] of this.#pins) {
      for (const [peer, { expiresAtMs }] of downloads) {
        if (expiresAtMs <= nowMs) downloads.delete(peer);
      }
      if (downloads.size === 0 && this.drop(digest)) released.push(digest);
    }
    return released;
  }
}
