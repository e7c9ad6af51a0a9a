/**
 * Encodes store versions as UTF-8 JSON. A replica persists one *store version* per peer, to detect
 * when the peer's log is replaced by an older copy. The version holds the log's ID (`store`), how
 * many times the peer has started (`count`), a `nonce` chosen at each start, and the log's write
 * counter (`position`).
 */
import type { StoreVersion } from '@rsl/core/protocol';
import { isNatural, isStoreId, parseJson } from './json-fields.ts';

export const encodeStoreVersions = (versions: readonly StoreVersion[]): Uint8Array =>
  Buffer.from(JSON.stringify(versions.map((v) => [v.store, v.count, v.nonce, v.position])));

/** Returns undefined if the bytes are malformed. */
export function decodeStoreVersions(bytes: Uint8Array): StoreVersion[] | undefined {
  const parsed = parseJson(bytes);
  if (!Array.isArray(parsed)) return undefined;
  const versions = parsed.map(parseStoreVersion);
  return versions.every((version) => version !== undefined) ? versions : undefined;
}

function parseStoreVersion(value: unknown): StoreVersion | undefined {
  if (!Array.isArray(value) || value.length !== 4) return undefined;
  const [store, count, nonce, position] = value as readonly unknown[];
  if (!isStoreId(store)) return undefined;
  if (!isNatural(count) || !isNatural(nonce) || !isNatural(position)) return undefined;
  return { store, count, nonce, position };
}
