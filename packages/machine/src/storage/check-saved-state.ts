/** Checks that a saved state can be decoded, without the machine's code, and in little memory. */
import { u32At } from '@rsl/bytes';
import { tags, unpackTokens } from '../values/tokens.ts';
import { payloadOf } from '../work/work-item.ts';
import { type StateVisitor, walkSavedState } from './saved-state.ts';

const lengthBytes = 4;
/** Bytes of another format may claim any length for their first part. */
const firstPartBytesMax = 256 * 1024 * 1024;

/**
 * Throws if `readState` yields what a machine from `defineMachine` has saved, and any value, timer
 * or effect in it is malformed. Accepts the bytes of any other machine. `hasRelease` says that the
 * group has run such a machine, although a wrapper may have saved it in a format of its own.
 */
export async function checkSavedState(
  readState: () => AsyncIterable<Uint8Array>,
  hasRelease: boolean,
): Promise<void> {
  const tokens = await readFirstPart(readState());
  if (tokens === undefined || !(hasRelease || beginsSavedState(tokens))) return;
  let objectCount = 0;
  const count = (_: unknown, number: number): void => {
    objectCount = Math.max(objectCount, number + 1);
  };
  const visitor: StateVisitor = {
    onWork: (item) => void payloadOf(item),
    onPrimitive() {},
    onLeaf: count,
    onOpen: count,
    onClose() {},
    onReference(number) {
      if (!Number.isInteger(number) || number < 0 || number >= objectCount)
        throw new Error('the encoded value has a reference to an unknown object');
    },
  };
  for await (const _ of walkSavedState(readState(), visitor));
}

/** Returns no tokens for no bytes, and undefined if the bytes do not begin with a part. */
async function readFirstPart(chunks: AsyncIterable<Uint8Array>): Promise<unknown[] | undefined> {
  const parts: Uint8Array[] = [];
  let [bytes, end] = [0, Infinity];
  for await (const chunk of chunks) {
    parts.push(chunk);
    bytes += chunk.length;
    if (end === Infinity && bytes >= lengthBytes)
      end = lengthBytes + u32At(Buffer.concat(parts), 0);
    if (bytes >= end || (end !== Infinity && end > firstPartBytesMax)) break;
  }
  if (bytes < end) return bytes === 0 ? [] : undefined;
  try {
    return unpackTokens(Buffer.concat(parts), lengthBytes, end);
  } catch {
    return undefined;
  }
}

/** True for records of pending work, or for a header and an object; see state-codec.ts. */
function beginsSavedState(tokens: readonly unknown[]): boolean {
  const [format, second] = tokens;
  if (format === 3) return second instanceof Uint8Array;
  if ((format !== 1 && format !== 2) || !Number.isSafeInteger(second)) return false;
  const [marker, tag] = tokens.slice(format + 1);
  return marker === null && Object.values<unknown>(tags).includes(tag);
}
