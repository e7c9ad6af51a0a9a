/**
 * Encodes a slot's quotas of *due work*: the handlers that no caller has sent, such as timers. A
 * quota says how many handlers of one name fill the slot. Fields are little-endian.
 *
 *    0  u16  the quota of each name that is not listed
 *    2  …    for each listed name: u32 key (the CRC-32 of the name in UTF-8), u16 quota
 */
import { crc32, put16, put32, u16At, u32At } from '@rsl/bytes';

/** The first protocol version whose batches may have quotas. */
export const quotasProtocolVersion = 2;
export const quotaMax = 16_384;

const headerBytes = 2;
const entryBytes = 6;
const textEncoder = new TextEncoder();

export interface NamedQuota {
  readonly key: number;
  readonly quota: number;
}

export const keyOfName = (name: string): number => crc32(textEncoder.encode(name)) >>> 0;

export function encodeQuotas(listed: readonly NamedQuota[], unlistedQuota: number): Uint8Array {
  const bytes = new Uint8Array(headerBytes + entryBytes * listed.length);
  put16(bytes, 0, unlistedQuota);
  for (const [i, { key, quota }] of listed.entries()) {
    put32(bytes, headerBytes + entryBytes * i, key);
    put16(bytes, headerBytes + entryBytes * i + 4, quota);
  }
  return bytes;
}

export const isQuotasLength = (length: number): boolean => length % entryBytes === headerBytes;

/** Looks up a key in the quotas that fill `bytes` from `start` on. */
export function quotaAt(bytes: Uint8Array, start: number, key: number): number {
  for (let offset = start + headerBytes; offset < bytes.length; offset += entryBytes)
    if (u32At(bytes, offset) === key) return u16At(bytes, offset + 4);
  return u16At(bytes, start);
}
