/**
 * Detects a `save()` that freezes a `SnapshotMap` too late. Commands keep executing whenever the
 * save yields. So a generator that yields anything before it has frozen every map would write the
 * effects of later slots into the snapshot, and a restart would apply those slots twice.
 *
 * Saves are numbered per thread. Whenever a map changes, it records the latest save's number (its
 * change stamp), which shows whether it changed after a given save began. Only synchronous code can
 * be attributed to a save, so a late freeze in an async generator or a stream may go undetected.
 */

let latestSave = 0;
/** The save whose iterator is running right now, or 0. */
let runningSave = 0;

/** The number that a changing map records. 0 if a save is changing its own scratch map. */
export const currentChangeStamp = (): number => (runningSave === 0 ? latestSave : 0);

/** Throws if a save is freezing a map that has changed since that save began. */
export function checkFreeze(lastChangeStamp: number): void {
  if (runningSave === 0 || lastChangeStamp < runningSave) return;
  throw new Error(
    'save() froze a SnapshotMap that commands had changed since the save began, so the snapshot ' +
      'was discarded. Freeze every map before save() yields its first chunk.',
  );
}

/** Wraps the output of a new save, so that `checkFreeze` can identify the save being run. */
export function withFreezeCheck(chunks: AsyncIterator<Uint8Array>): AsyncIterable<Uint8Array> {
  latestSave += 1;
  const save = latestSave;
  const next = (): Promise<IteratorResult<Uint8Array>> => {
    runningSave = save;
    try {
      return chunks.next();
    } finally {
      runningSave = 0;
    }
  };
  return { [Symbol.asyncIterator]: () => ({ next }) };
}
