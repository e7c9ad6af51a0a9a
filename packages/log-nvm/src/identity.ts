/** The record that ties an NVM log to a group, a replica, a store ID and a physical file. */
import type { OpenContext, Slot, StoreId } from '@rsl/core/protocol';
import type { FileId } from '@rsl/storage';

/** Stored as JSON, so the property names are part of the format. */
export interface NvmIdentity {
  readonly group: string;
  readonly replica: number;
  readonly store: StoreId;
  /** The log position at which the store ID last changed. Records before it have an older ID. */
  readonly lifeFrom: number;
  /** The slots up to this one were decided when the ID changed, so their old votes remain valid. */
  readonly formerThrough: Slot;
  /** The file that the log was created in. If the actual file differs, the log was copied. */
  readonly origin: FileId;
}

export const createIdentity = (
  { group, self }: OpenContext,
  store: StoreId,
  origin: FileId,
): NvmIdentity => ({ group, replica: self, store, lifeFrom: 0, formerThrough: 0, origin });

export function encodeIdentity({ origin, ...rest }: NvmIdentity): Uint8Array {
  const { device, inode, birthNs } = origin;
  const fields = [device, inode, birthNs].map(String);
  return Buffer.from(JSON.stringify({ ...rest, origin: fields }));
}

type IdentityJson = Omit<NvmIdentity, 'origin'> & { origin: [string, string, string] };

/** Does not validate, because the addon has verified the checksum and the format version. */
export function decodeIdentity(bytes: Uint8Array): NvmIdentity {
  const { origin, ...rest } = JSON.parse(Buffer.from(bytes).toString('utf8')) as IdentityJson;
  const [device, inode, birthNs] = [BigInt(origin[0]), BigInt(origin[1]), BigInt(origin[2])];
  return { ...rest, origin: { device, inode, birthNs } };
}
