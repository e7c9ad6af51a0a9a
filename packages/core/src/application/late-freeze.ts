/**
 * Detects a `save()` that freezes (takes a point-in-time view of) a `SnapshotMap` too late.
 * Commands execute whenever the save yields, so a map frozen after the first yield may hold the
 * effects of later slots. A replica that loaded that snapshot would apply those slots twice.
 *
 * Saves are numbered, and a map that changes is stamped with the latest save's number. For example,
 * save 7 may freeze a map with stamp 6, but a map with stamp 7 has changed since that save began.
 *
 * The check covers only synchronous code, so it may miss a late freeze in an async generator or a
 * stream.
 */
import { RslError } from '../errors/errors.ts';

let latestSaveNumber = 0;
/** The number of the save whose iterator is running right now, or 0. */
let runningSaveNumber = 0;

/** Records when one map last changed. */
export class ChangeStamp {
  #saveNumber = 0;

  /** A change by `save()` itself does not count, so that it can fill and freeze temporary maps. */
  recordChange(): void {
    this.#saveNumber = runningSaveNumber === 0 ? latestSaveNumber : 0;
  }

  /** Throws if a save is running, and the map has changed since that save began. */
  checkUnchangedSinceSaveBegan(): void {
    if (runningSaveNumber === 0 || this.#saveNumber < runningSaveNumber) return;
    throw new RslError(
      'RSL_INVALID_MACHINE',
      'save() read a SnapshotMap that commands had changed since the save began, so the snapshot ' +
        'was discarded. Freeze every map before save() yields its first chunk.',
    );
  }
}

/**
 * Assigns a number to a new save. `next` requests the save's next chunk. Returns a wrapper for
 * `next` that marks the save as running during each call.
 */
export function withFreezeCheck<T>(next: () => T): () => T {
  latestSaveNumber += 1;
  const saveNumber = latestSaveNumber;
  return () => {
    const outerSaveNumber = runningSaveNumber;
    runningSaveNumber = saveNumber;
    try {
      return next();
    } finally {
      runningSaveNumber = outerSaveNumber;
    }
  };
}
