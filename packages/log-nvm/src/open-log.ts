/** Opening: what is on the medium becomes a RingState, or an error that says why not (S6). */
import fs from 'node:fs';
import { CorruptionError, InvalidOptionError, StorageError } from '@rsl/core';
import type { PortContext } from '@rsl/core/protocol';
import { compareOrigins, type CopyStatus } from '@rsl/storage';
import { createLog } from './create.ts';
import { statFileOrigin, removeDrafts } from './draft.ts';
import { noPersistentMemoryError, openFailedError, toStorageError } from './errors.ts';
import type { NvmIdentity } from './identity.ts';
import { decodeRetainedArea, encodeRetainedArea } from './retained-area.ts';
import type { NativeLog } from './native-log.ts';
import type { ResolvedOptions } from './options.ts';
import { RingState } from './ring-state.ts';
import { corruptRecordError, scanRing } from './scan.ts';

export type NativeLogFactory = (path: string, assumePersistent: boolean) => NativeLog;

export interface OpenLogResult {
  readonly native: NativeLog;
  readonly state: RingState;
  readonly created: boolean;
  readonly copied: CopyStatus;
}

export async function openLog(
  path: string,
  options: ResolvedOptions,
  context: PortContext,
  openNative: NativeLogFactory,
): Promise<OpenLogResult> {
  const openIt = (file: string): NativeLog => {
    const native = openNative(file, options.assumePmem);
    if (!options.requirePmem || native.flushing !== '') return native;
    const { refusal } = native;
    native.close();
    throw noPersistentMemoryError(path, refusal);
  };
  try {
    if (!fs.existsSync(path)) refuseTooSmall(options.bytes, context);
    const made = fs.existsSync(path)
      ? undefined
      : await createLog(path, options.bytes, context, openIt);
    const native = made ?? openIt(path);
    try {
      removeDrafts(path);
      return { native, created: made !== undefined, ...recovered(path, native, options, context) };
    } catch (error) {
      native.close();
      throw error;
    }
  } catch (error) {
    throw toStorageError(path, error);
  }
}

function recovered(
  path: string,
  native: NativeLog,
  { moved }: ResolvedOptions,
  context: PortContext,
): { readonly state: RingState; readonly copied: CopyStatus } {
  const outcome = native.open();
  if (outcome !== 'ok') throw openFailedError(path, outcome);
  const bytes = native.kept();
  const kept = bytes && decodeRetainedArea(bytes);
  if (kept === undefined) throw new CorruptionError(path, 0, 'what the log keeps is damaged');
  refuseOthers(path, kept.identity, context);
  const now = new Float64Array(5);
  native.now(now);
  const state = new RingState(kept.identity, now, kept.records);
  refuseTooSmall(state.ringBytes, context);
  scanRing(path, native, state.head, state.tail, (memory, stored, position) => {
    if (!state.applyRecord(memory, stored, position)) throw corruptRecordError(path, position);
  });
  const origin = statFileOrigin(path);
  const copied = compareOrigins(kept.identity.origin, origin);
  if (copied === 'no' || !moved) return { state, copied };
  // Where the operator has put it is where it belongs from now on.
  state.identity = { ...kept.identity, origin };
  const again = encodeRetainedArea(state.identity, kept.records);
  const { head, firstSlot } = state;
  const written = native.commit(new Uint8Array(0), 0, head, firstSlot, again, again.length);
  if (written !== 'ok') throw openFailedError(path, written ?? 'failed');
  return { state, copied: 'no' };
}

/** With less than is reserved no leader takes a command, and nobody says why (S5). */
function refuseTooSmall(ringBytes: number, { limits }: PortContext): void {
  const bytesMin = 2 * limits.logReserveBytes;
  if (ringBytes >= bytesMin) return;
  const why = `at least twice logReserveBytes, ${bytesMin}, is needed for leaders to take commands`;
  throw new InvalidOptionError('bytes', `${why}, not ${ringBytes}`);
}

function refuseOthers(path: string, identity: NvmIdentity, { group, self }: PortContext): void {
  const differs = (what: string, theirs: unknown, ours: unknown) =>
    new StorageError(
      'RSL_WRONG_STORE',
      `${path} belongs to ${what} ${JSON.stringify(theirs)}, not ${JSON.stringify(ours)}; ` +
        'give each replica its own file',
    );
  if (identity.group !== group) throw differs('group', identity.group, group);
  if (identity.replica !== self) throw differs('replica', identity.replica, self);
}
