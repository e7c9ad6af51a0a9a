/** The record that ties a log on persistent memory to its group, replica and physical file. */
import type { Slot, StoreId } from '@rsl/core';
import type { OpenContext, VoteBounds } from '@rsl/core/protocol';
import { byteViewOf, fieldsOf, type FileId, isNatural, isStoreId } from '@rsl/storage';
import { parseJson, parseVoteBounds } from '@rsl/storage';
import { parseSuccessor, type Successor } from '@rsl/storage/inspect';
import { readMetadataRecords } from './record.ts';
import type { ShutdownCounts } from './shutdown-counts.ts';

/**
 * Notes where the log ends. If records before that point go missing, the marker reveals the loss
 * and supplies a backup of the metadata.
 */
export interface EndMarker {
  readonly position: number;
  /** Upper bounds on the slots and ballots of the log's votes. */
  readonly votes: VoteBounds;
  /** The promise and the other metadata records, encoded as in the log and then as base64. */
  readonly records: string;
}

/**
 * A range of log positions whose records were lost. A scan of the log skips the range, and reads
 * the saved metadata in `records` instead.
 */
export interface Gap extends Pick<EndMarker, 'records'> {
  readonly from: number;
  readonly to: number;
}

/** Stored as JSON, so the property names are part of the format. */
export interface NvmIdentity {
  readonly group: string;
  readonly replica: number;
  readonly store: StoreId; // The log's random ID. A new ID makes the replica a new acceptor.
  /** The log position at which the store ID last changed. Earlier records belong to a former ID. */
  readonly positionAtIdChange: number;
  /**
   * The last slot that was known to be decided when the store ID last changed. Votes cast under a
   * former ID remain valid only up to this slot.
   */
  readonly decidedAtIdChange: Slot;
  /** Identifies the file that the log was created in, so that a copy can be detected. */
  readonly origin: FileId;
  /** Written when the log is idle or closes. It becomes outdated with the next append. */
  readonly end?: EndMarker | undefined;
  /** The lost ranges, in ascending order. */
  readonly gaps?: readonly Gap[] | undefined;
  /** Upper bounds on the votes that may have been lost. See `LogInfo.lostTail`. */
  readonly lostTail?: VoteBounds | undefined;
  /** The new group, if disaster recovery replaced this group. The log then cannot be opened. */
  readonly successor?: Successor;
  /** The memory's unsafe shutdown counts when the log was last opened. Needs format version 2. */
  readonly shutdownCounts?: ShutdownCounts | undefined;
}

export const createIdentity = (
  { group, self }: OpenContext,
  store: StoreId,
  origin: FileId,
): NvmIdentity => ({
  group,
  replica: self,
  store,
  positionAtIdChange: 0,
  decidedAtIdChange: 0,
  origin,
});

export function encodeIdentity({ origin, ...fields }: NvmIdentity): Uint8Array {
  const fileId = [origin.device, origin.inode, origin.birthNs].map(String);
  return Buffer.from(JSON.stringify({ ...fields, origin: fileId }));
}

/** Returns undefined if `bytes` are malformed. */
export function decodeIdentity(bytes: Uint8Array): NvmIdentity | undefined {
  const json = fieldsOf(parseJson(bytes));
  const { group, replica, store, positionAtIdChange, decidedAtIdChange } = json;
  const origin = parseFileId(json['origin']);
  if (typeof group !== 'string' || !isNatural(replica) || !isStoreId(store)) return undefined;
  if (!isNatural(positionAtIdChange) || !isNatural(decidedAtIdChange)) return undefined;
  if (origin === undefined) return undefined;
  const identity = { group, replica, store, positionAtIdChange, decidedAtIdChange, origin };
  for (const [name, parse] of Object.entries(optionalFieldParsers)) {
    if (json[name] === undefined) continue;
    const value = parse(json[name]);
    if (value === undefined) return undefined;
    Object.assign(identity, { [name]: value });
  }
  return identity;
}

const optionalFieldParsers = {
  end: parseEndMarker,
  gaps: parseGaps,
  lostTail: parseVoteBounds,
  successor: parseSuccessor,
  shutdownCounts: parseShutdownCounts,
} satisfies { [Name in keyof NvmIdentity]?: (value: unknown) => NvmIdentity[Name] };

function parseFileId(value: unknown): FileId | undefined {
  const isDecimal = (text: unknown) => typeof text === 'string' && /^-?[0-9]{1,30}$/.test(text);
  if (!Array.isArray(value) || value.length !== 3 || !value.every(isDecimal)) return undefined;
  return { device: BigInt(value[0]), inode: BigInt(value[1]), birthNs: BigInt(value[2]) };
}

function parseEndMarker(value: unknown): EndMarker | undefined {
  const { position, records, votes: storedVotes } = fieldsOf(value);
  const votes = parseVoteBounds(storedVotes);
  if (!isNatural(position) || !isEncodedRecords(records)) return undefined;
  return votes && { position, votes, records };
}

function parseGaps(value: unknown): Gap[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const gaps: Gap[] = [];
  for (const { from, to, records } of value.map(fieldsOf)) {
    if (!isNatural(from) || !isNatural(to) || !isEncodedRecords(records)) return undefined;
    // Gaps out of order would make a scan read the same range again.
    if (from < (gaps.at(-1)?.to ?? 0) || to < from) return undefined;
    gaps.push({ from, to, records });
  }
  return gaps;
}

function parseShutdownCounts(value: unknown): ShutdownCounts | undefined {
  const counts = Object.values(fieldsOf(value));
  const isValid = !Array.isArray(value) && counts.length > 0 && counts.every(isNatural);
  return isValid ? (value as ShutdownCounts) : undefined;
}

const isEncodedRecords = (value: unknown): value is string =>
  typeof value === 'string' &&
  readMetadataRecords(byteViewOf(Buffer.from(value, 'base64'))) !== undefined;
