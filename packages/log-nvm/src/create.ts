/** A new log, empty, of a new store. Of two that make it at the same time one wins. */
import fs from 'node:fs';
import type { PortContext } from '@rsl/core/protocol';
import { generateStoreId } from '@rsl/storage';
import { statFileOrigin, createViaDraft } from './draft.ts';
import { openFailedError } from './errors.ts';
import { type NvmIdentity, createIdentity } from './identity.ts';
import { encodeRetainedArea, retainedBytesMax } from './retained-area.ts';
import type { NativeLog } from './native-log.ts';

/** The log, open and locked; undefined if somebody else was quicker. */
export async function createLog(
  file: string,
  ringBytes: number,
  context: PortContext,
  openNative: (path: string) => NativeLog,
): Promise<NativeLog | undefined> {
  const { random } = context;
  try {
    return await createViaDraft(file, ringBytes, openNative, (log, draft) => {
      const identity = createIdentity(context, generateStoreId(random), statFileOrigin(draft));
      initializeLog(log, draft, ringBytes, BigInt(`0x${generateStoreId(random)}`), 0);
      keep(log, draft, identity);
      fs.linkSync(draft, file);
    });
  } catch (error) {
    // Who is quicker removes the drafts of all others.
    if (fs.existsSync(file)) return undefined;
    throw error;
  }
}

/** Makes an empty log of a file of zeros, whose positions go on from `position`. */
export function initializeLog(
  log: NativeLog,
  file: string,
  ringBytes: number,
  id: bigint,
  position: number,
): void {
  const made = log.create(id, ringBytes, retainedBytesMax, position);
  const outcome = made === 'ok' ? log.open() : made;
  if (outcome !== 'ok') throw openFailedError(file, outcome);
}

/** Writes who the log is; nothing else is kept yet. */
function keep(log: NativeLog, file: string, identity: NvmIdentity): void {
  const kept = encodeRetainedArea(identity, []);
  const outcome = log.commit(new Uint8Array(0), 0, 0, 1, kept, kept.length);
  if (outcome !== 'ok') throw openFailedError(file, outcome ?? 'failed');
}
