/**
 * What stands in front of the records that are kept: whose log this is (S8), under which name (S2),
 * and in which file it was made (S2a).
 */
import type { PortContext, Slot, StoreId } from '@rsl/core/protocol';
import type { FileOrigin } from '@rsl/storage';

export interface NvmIdentity {
  readonly group: string;
  readonly replica: number;
  readonly store: StoreId;
  /** What was stored in front of this position is of a former life (S2). */
  readonly lifeFrom: number;
  /** Up to here the votes of former lives are decided; those above are nobody's any more. */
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
  return Buffer.from(
    JSON.stringify({ ...rest, origin: [device, inode, birthNs].map((part) => String(part)) }),
  );
}

/** Its bytes were checked: whoever wrote them was this package, of this format. */
export function decodeIdentity(bytes: Uint8Array): NvmIdentity {
  const { origin, ...rest } = JSON.parse(Buffer.from(bytes).toString('utf8')) as Omit<
    NvmIdentity,
    'origin'
  > & { readonly origin: readonly [string, string, string] };
  const [device, inode, birthNs] = origin;
  return {
    ...rest,
    origin: { device: BigInt(device), inode: BigInt(inode), birthNs: BigInt(birthNs) },
  };
}
