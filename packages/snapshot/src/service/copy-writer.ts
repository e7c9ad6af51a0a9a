import type { SnapshotMeta, SnapshotWriter } from '@rsl/core/protocol';
import { errorCodeOf } from '../errors.ts';
import type { SnapshotResponse } from '../messages.ts';
import type { SnapshotCatalog } from './snapshot-catalog.ts';
import type { ProgressReporter } from './progress.ts';

/** A copy of a peer's snapshot, one at a time. */
export class CopyWriter {
  readonly #kept: SnapshotCatalog;
  readonly #teller: ProgressReporter;
  #copy: { readonly meta: SnapshotMeta; readonly writer: SnapshotWriter } | undefined;
  /** Of the last `copy` that was ordered. */
  #requestId = 0;

  constructor(kept: SnapshotCatalog, teller: ProgressReporter) {
    this.#kept = kept;
    this.#teller = teller;
  }

  /** Begins, or goes on with the same. */
  begin(meta: SnapshotMeta, requestId: number): Promise<SnapshotResponse> {
    this.#requestId = requestId;
    return this.#answered(async () => {
      const { digest, slot } = meta;
      const open = this.#copy?.meta;
      if (open?.digest !== digest || open.slot !== slot) {
        await this.suspend();
        this.#copy = { meta, writer: await this.#kept.store.copy(meta) };
      }
      return { kind: 'copying', bytes: this.#tell(), requestId };
    });
  }

  /** Undefined: the copy has failed before, and that was said. */
  async write(bytes: Uint8Array): Promise<SnapshotResponse | undefined> {
    const copy = this.#copy;
    if (copy === undefined) return undefined;
    return this.#answered(async () => {
      await copy.writer.write(bytes);
      return { kind: 'written', bytes: this.#tell(), requestId: this.#requestId };
    });
  }

  async commit(): Promise<SnapshotResponse | undefined> {
    const copy = this.#copy;
    if (copy === undefined) return undefined;
    return this.#answered(async () => {
      const meta = await copy.writer.commit();
      this.#copy = undefined;
      this.#teller.report({ kind: 'copied', meta });
      return { kind: 'copied', meta, requestId: this.#requestId };
    });
  }

  /** It rests where it is. */
  async suspend(): Promise<void> {
    const copy = this.#copy;
    this.#copy = undefined;
    await copy?.writer.suspend();
  }

  async #answered(run: () => Promise<SnapshotResponse>): Promise<SnapshotResponse> {
    try {
      return await run();
    } catch (error) {
      await this.suspend().catch(() => {});
      return { kind: 'copy-failed', code: errorCodeOf(error), requestId: this.#requestId };
    }
  }

  #tell(): number {
    if (this.#copy === undefined) return 0;
    const { meta, writer } = this.#copy;
    this.#teller.report({ kind: 'copying', meta, bytes: writer.bytes });
    return writer.bytes;
  }
}
