/**
 * Decides when the archive gets a snapshot, and copies it on a connection of its own, so that the
 * slots keep arriving meanwhile.
 */
import { isRslError, type Slot } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import type { AdminConnection } from '@rsl/node';
import type { ArchiveWriter } from '@rsl/snapshot/archive';
import { formatBytes } from '../common/format.ts';
import { connectTo, pollOptions } from '../common/remote.ts';
import type { Reporter } from './reporter.ts';
import { rejectAsSource } from './source.ts';
import type { Candidate } from './source-finder.ts';

const dayMs = 86_400_000;
const retryDelayMs = 60_000;
/** A member that has not saved its state by then counts as hung. */
const saveOptions = { timeoutMs: 6 * 3_600_000 };

export class SnapshotCopier {
  readonly #writer: ArchiveWriter;
  readonly #reporter: Reporter;
  readonly #signal: AbortSignal;
  #running: Promise<void> | undefined;
  #retryAtMs = 0;
  #corrupt: { readonly member: number; readonly slot: Slot } | undefined;
  #forcedAtMs = -Infinity;

  constructor(writer: ArchiveWriter, reporter: Reporter, signal: AbortSignal) {
    this.#writer = writer;
    this.#reporter = reporter;
    this.#signal = signal;
  }

  /** Resolves once no copy runs in the background. */
  async settle(): Promise<void> {
    await this.#running;
  }

  /** Starts a copy in the background, if one is due. Call while the archive is up to date. */
  poll(from: Candidate): void {
    const nowMs = Date.now();
    const kind = this.#running || nowMs < this.#retryAtMs ? undefined : this.#findDue(from, nowMs);
    if (kind === undefined) return;
    this.#running = this.#copy(from, kind)
      .then(
        () => this.#reporter.clear('copy a snapshot'),
        (error: unknown) => {
          this.#retryAtMs = Date.now() + retryDelayMs;
          if (!this.#signal.aborted) this.#reporter.fail('copy a snapshot', error);
        },
      )
      .finally(() => (this.#running = undefined));
  }

  #usableSnapshotOf({ source, status: { snapshot } }: Candidate): SnapshotMeta | undefined {
    const isCorrupt = this.#corrupt?.member === source.id && this.#corrupt.slot === snapshot?.slot;
    return isCorrupt ? undefined : snapshot;
  }

  #findDue(from: Candidate, nowMs: number): 'new' | 'stored' | undefined {
    const snapshot = this.#usableSnapshotOf(from);
    const { lastSlot, lastSnapshot, logBytesSinceSnapshot } = this.#writer;
    const copiedSlot = lastSnapshot?.meta.slot ?? 0;
    if (lastSlot <= copiedSlot) return undefined;
    const hasNewer = snapshot !== undefined && snapshot.slot > copiedSlot;
    if (hasNewer && (lastSnapshot === undefined || logBytesSinceSnapshot > snapshot.bytes))
      return 'stored';
    // Retention can delete old data only once there is a later snapshot.
    if (nowMs - (lastSnapshot?.timeMs ?? -Infinity) < dayMs) return undefined;
    // Force a save at most daily, because it makes the member delete an older snapshot.
    if (nowMs - this.#forcedAtMs >= dayMs) return 'new';
    return hasNewer ? 'stored' : undefined;
  }

  /** Makes sure that the archive has a snapshot of slot `slotMin` or a later one. */
  async require(from: Candidate, slotMin: Slot): Promise<void> {
    await this.#running;
    if ((this.#writer.lastSnapshot?.meta.slot ?? -1) >= slotMin) return;
    const storedSlot = this.#usableSnapshotOf(from)?.slot ?? -1;
    await this.#copy(from, storedSlot >= slotMin ? 'stored' : 'new');
  }

  async #copy({ source }: Candidate, kind: 'new' | 'stored'): Promise<void> {
    const signal = this.#signal;
    const node = await connectTo(source.target).catch(rejectAsSource);
    const close = (): void => node.close();
    signal.addEventListener('abort', close);
    try {
      signal.throwIfAborted();
      const meta = await this.#open(node, kind).catch(rejectAsSource);
      const read = (offset: number): Promise<Uint8Array> =>
        node.call('snapshot.read', { offset }, pollOptions).catch((error: unknown) => {
          if (isRslError(error, 'RSL_SNAPSHOT_CORRUPT'))
            this.#corrupt = { member: source.id, slot: meta.slot };
          return rejectAsSource(error);
        });
      await this.#writer.addSnapshot({ meta, read, signal });
      this.#reporter.say(`copied the snapshot of slot ${meta.slot} (${formatBytes(meta.bytes)})`);
    } finally {
      signal.removeEventListener('abort', close);
      close();
    }
  }

  async #open(node: AdminConnection, kind: 'new' | 'stored') {
    if (kind === 'new') {
      const meta = await node.call('snapshot.open-current', { waitMs: 10_000 }, saveOptions);
      this.#forcedAtMs = Date.now();
      return meta;
    }
    const meta = await node.call('snapshot.open-stored');
    // The group may not have agreed on the saved state yet. This call waits for that.
    await node.call('log.status');
    return meta;
  }
}
