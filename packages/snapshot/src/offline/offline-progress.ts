/** The progress reports of the offline tools. */

/** The progress of one step of `replay`, `readBackup` or `restoreBackup`. */
export interface OfflineProgress {
  /** The current step. `done` and `total` are in slots for `executing`, and otherwise in bytes. */
  readonly kind: 'verifying' | 'loading' | 'executing' | 'writing';
  readonly done: number;
  /** Undefined while writing a snapshot whose size is not known in advance. */
  readonly total: number | undefined;
}

/** Returns a function that reports the progress of step `kind` to `onProgress`. */
export const progressReporter =
  (
    { onProgress }: { readonly onProgress?: (progress: OfflineProgress) => void },
    kind: OfflineProgress['kind'],
    total?: number,
  ) =>
  (done: number): void =>
    onProgress?.({ kind, done, total });
