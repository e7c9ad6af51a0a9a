/** Writes the snapshots that this replica downloads (copies) from peers, one at a time. */
import type { OpenContext, SnapshotMeta, SnapshotWriter } from '@rsl/core/protocol';
import { errorCodeOf } from '../errors.ts';
import type { SnapshotResponse } from '../messages.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';
import type { ProgressReporter } from './progress.ts';

const warningIntervalMs = 60_000;

export class CopyWriter {
  readonly #catalog: SnapshotCatalog;
  readonly #reporter: ProgressReporter;
  readonly #context: Pick<OpenContext, 'clock' | 'logger'>;
  #warnedAtMs = -Infinity;
  #copy: { readonly meta: SnapshotMeta; readonly writer: SnapshotWriter } | undefined;
  /** The ID passed to the latest `begin` call. Every response includes it. */
  #requestId = 0;

  constructor(
    catalog: SnapshotCatalog,
    reporter: ProgressReporter,
    context: Pick<OpenContext, 'clock' | 'logger'>,
  ) {
    this.#context = context;
    this.#catalog = catalog;
    this.#reporter = reporter;
  }

  /** Starts copying a snapshot, or resumes if that snapshot is already being copied. */
  begin(meta: SnapshotMeta, requestId: number): Promise<SnapshotResponse> {
    this.#requestId = requestId;
    return this.#catchFailure(async () => {
      const { digest, slot } = meta;
      const current = this.#copy?.meta;
      if (current?.digest !== digest || current.slot !== slot) {
        await this.suspend();
        this.#copy = { meta, writer: await this.#catalog.store.copy(meta) };
      }
      return { kind: 'copying', bytes: this.#reportProgress(), requestId };
    });
  }

  /**
   * Appends to the copy. Returns undefined if the copy has already failed, so that a failure is
   * reported only once.
   */
  async write(bytes: Uint8Array): Promise<SnapshotResponse | undefined> {
    const copy = this.#copy;
    if (copy === undefined) return undefined;
    return this.#catchFailure(async () => {
      await copy.writer.write(bytes);
      return { kind: 'written', bytes: this.#reportProgress(), requestId: this.#requestId };
    });
  }

  async commit(): Promise<SnapshotResponse | undefined> {
    const copy = this.#copy;
    if (copy === undefined) return undefined;
    return this.#catchFailure(async () => {
      const meta = await copy.writer.commit();
      this.#copy = undefined;
      this.#reporter.end('copying');
      this.#reporter.report({ kind: 'copied', meta });
      return { kind: 'copied', meta, requestId: this.#requestId };
    });
  }

  /** Closes the copy, but retains its data so that a later `begin` can resume it. */
  async suspend(): Promise<void> {
    const copy = this.#copy;
    this.#copy = undefined;
    this.#reporter.end('copying');
    await copy?.writer.suspend();
  }

  async #catchFailure(run: () => Promise<SnapshotResponse>): Promise<SnapshotResponse> {
    try {
      return await run();
    } catch (error) {
      this.#warn(error);
      await this.suspend().catch(() => {});
      return { kind: 'copy-failed', code: errorCodeOf(error), requestId: this.#requestId };
    }
  }

  #warn(err: unknown): void {
    const { clock, logger } = this.#context;
    if (clock.nowMs() - this.#warnedAtMs < warningIntervalMs) return;
    this.#warnedAtMs = clock.nowMs();
    const { bytes, slot } = this.#copy?.meta ?? {};
    logger.warn({ err, slot, bytes }, 'failed to store a snapshot from a peer; will retry');
  }

  /** Reports progress, and returns the number of bytes copied. */
  #reportProgress(): number {
    if (this.#copy === undefined) return 0;
    const { meta, writer } = this.#copy;
    this.#reporter.report({ kind: 'copying', meta, bytes: writer.bytes });
    return writer.bytes;
  }
}
