/** The first record of the retained area, which ties a log to a replica, a store ID and a file. */
import type { PortContext, Slot, StoreId } from '@rsl/core/protocol';
import type { FileOrigin } from '@rsl/storage';

/** Stored as JSON, so the property names are part of the format. */
export interface NvmIdentity {
  readonly group: string;
  readonly replica: number;
  readonly store: StoreId;
  /** The ring position at which the current incarnation starts. */
  readonly lifeFrom: number;
  /** Votes of former incarnations are decided up to this slot, and discarded above it. */
  readonly formerThrough: Slot;
  readonly origin: FileOrigin;
}

export const createIdentity = (
  { group, self }: PortContext,
  store: StoreId,
  origin: FileOrigin,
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
