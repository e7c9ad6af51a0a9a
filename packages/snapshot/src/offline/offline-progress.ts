/** The progress reports of the offline tools. */

/** How far one step of `replay` or `restoreBackup` has come. */
export interface OfflineProgress {
  /** `executing` counts slots of the log. The other steps count bytes of a snapshot. */
  readonly kind: 'verifying' | 'loading' | 'executing' | 'writing';
  readonly done: number;
  /** Undefined while a snapshot of unknown size is written. */
  readonly total: number | undefined;
}

/** Returns the callback for one step. */
export const reporterOf =
  (
    { onProgress }: { readonly onProgress?: (progress: OfflineProgress) => void },
    kind: OfflineProgress['kind'],
    total?: number,
  ) =>
  (done: number): void =>
    onProgress?.({ kind, done, total });
