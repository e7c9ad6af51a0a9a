/**
 * A *pin* prevents the deletion of a snapshot that peers are downloading, and of the log after it.
 * A peer holds at most one pin, which expires after `pinMs` without progress. When a download has
 * finished, the log stays pinned, because the peer still needs the slots after the snapshot.
 */
import { ensures } from '@rsl/contracts';
import type { ReplicaId, Slot } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';

interface Download {
  /** The end offset of the furthest range that the peer has requested. */
  endOffset: number;
  /** When this peer's pin expires, unless the peer requests a further range. */
  expiresAtMs: number;
  isDone: boolean;
}

interface Pin {
  readonly meta: SnapshotMeta;
  readonly downloads: Map<ReplicaId, Download>;
  /**
   * True if `SnapshotService` has opened or is opening the snapshot's file. If false, only the log
   * is pinned.
   */
  isOpen: boolean;
}

export class SnapshotPins {
  readonly #pinMs: number;
  readonly #pinsMax: number;
  readonly #pins = new Map<string, Pin>();

  constructor({ pinMs, pinsMax }: { readonly pinMs: number; readonly pinsMax: number }) {
    this.#pinMs = pinMs;
    this.#pinsMax = pinsMax;
  }

  findOpenSnapshot(digest: string): SnapshotMeta | undefined {
    const pin = this.#pins.get(digest);
    return pin?.isOpen === true ? pin.meta : undefined;
  }

  get openSnapshots(): readonly SnapshotMeta[] {
    return [...this.#pins.values()].filter(({ isOpen }) => isOpen).map(({ meta }) => meta);
  }

  /** The slots of the pinned snapshots. The log after each of these slots must be retained. */
  get slots(): readonly Slot[] {
    return [...this.#pins.values()].map(({ meta }) => meta.slot);
  }

  get snapshots(): readonly SnapshotMeta[] {
    return [...this.#pins.values()].map(({ meta }) => meta);
  }

  /** Pins `meta` for a read that ends at `endOffset`. Returns false if `pinsMax` is reached. */
  tryPin(peer: ReplicaId, meta: SnapshotMeta, endOffset: number, nowMs: number): boolean {
    const pin = this.#pins.get(meta.digest) ?? this.#add(meta);
    if (pin === undefined) return false;
    for (const other of this.#pins.values()) if (other !== pin) other.downloads.delete(peer);
    const download = pin.downloads.get(peer);
    if (download === undefined || download.isDone) {
      pin.downloads.set(peer, { endOffset, expiresAtMs: nowMs + this.#pinMs, isDone: false });
    } else if (endOffset > download.endOffset) {
      // Only progress extends the pin, so repeating one request cannot hold it forever.
      download.endOffset = endOffset;
      download.expiresAtMs = nowMs + this.#pinMs;
    }
    pin.isOpen = true;
    ensures(
      () => this.#pins.size <= this.#pinsMax,
      'serve-1: at most pinsMax snapshots are pinned',
    );
    return true;
  }

  #add(meta: SnapshotMeta): Pin | undefined {
    if (this.#pins.size >= this.#pinsMax) {
      // Make room by dropping a pin whose snapshot no peer is downloading any more.
      const closedEntry = [...this.#pins].find(([, { isOpen }]) => !isOpen);
      if (closedEntry === undefined) return undefined;
      this.#pins.delete(closedEntry[0]);
    }
    const pin = { meta, downloads: new Map<ReplicaId, Download>(), isOpen: true };
    this.#pins.set(meta.digest, pin);
    return pin;
  }

  /** Records that `peer` has finished its download. The log stays pinned for another `pinMs`. */
  markDownloadDone(peer: ReplicaId, digest: string, nowMs: number): void {
    const download = this.#pins.get(digest)?.downloads.get(peer);
    if (download === undefined || download.isDone) return;
    download.isDone = true;
    download.expiresAtMs = nowMs + this.#pinMs;
  }

  /** Unpins a snapshot that has become unreadable. Returns true if it was open. */
  drop(digest: string): boolean {
    const isOpen = this.#pins.get(digest)?.isOpen === true;
    this.#pins.delete(digest);
    return isOpen;
  }

  /** Removes expired downloads. Returns the digests of the snapshots that the caller must close. */
  sweep(nowMs: number): string[] {
    const released: string[] = [];
    for (const [digest, pin] of this.#pins) {
      for (const [peer, { expiresAtMs }] of pin.downloads) {
        if (expiresAtMs <= nowMs) pin.downloads.delete(peer);
      }
      const hasActiveDownload = [...pin.downloads.values()].some(({ isDone }) => !isDone);
      if (pin.isOpen && !hasActiveDownload) {
        pin.isOpen = false;
        released.push(digest);
      }
      if (pin.downloads.size === 0) this.#pins.delete(digest);
    }
    return released;
  }
}
