/**
 * Detects a `save()` that freezes a `SnapshotMap` too late. A generator that yields a header first,
 * or walks one map before it freezes the next, would write commands of later slots into the
 * snapshot, and a restart would apply them twice.
 *
 * Saves are numbered per thread. A map records the latest number whenever it changes, so it can
 * tell whether it has changed since the save that is reading it began. Only synchronous code can be
 * attributed to a save, so a late freeze in an async generator or a stream may go undetected.
 */

let latestSave = 0;
/** The save whose iterator is running right now, or 0. */
let runningSave = 0;

/** The stamp for a change to a map. Changes that a save makes to its own scratch maps get none. */
export const currentChangeStamp = (): number => (runningSave === 0 ? latestSave : 0);

/** Throws if a save is freezing a map that has changed since that save began. */
export function checkFreeze(lastChange: number): void {
  if (runningSave === 0 || lastChange < runningSave) return;
  throw new Error(
    'save() froze a SnapshotMap that commands had changed since the save began, so the snapshot ' +
      'was discarded. Freeze every map before save() yields its first chunk.',
  );
}

/** Wraps the image of a new save, so that `checkFreeze` can identify the save being run. */
export function withFreezeCheck(image: AsyncIterator<Uint8Array>): AsyncIterable<Uint8Array> {
  latestSave += 1;
  const save = latestSave;
  const next = (): Promise<IteratorResult<Uint8Array>> => {
    runningSave = save;
    try {
      return image.next();
    } finally {
      runningSave = 0;
    }
  };
  return { [Symbol.asyncIterator]: () => ({ next }) };
}
