/**
 * Inspects a log directory without writing to it or locking it, so a replica may be using the log.
 * Damage that would stop a replica from opening the log is listed, and the scan continues past it.
 */
import fs from 'node:fs';
import { InvalidOptionError } from '@rsl/core';
import { checkOptionNames, type OptionNames } from '@rsl/core/protocol';
import { isEmptySegment } from '../write/create-store.ts';
import { checkLogFormat } from '../format/check-format.ts';
import {
  type DirectoryListing,
  listDirectory,
  type StoreIdentity,
  identityFile,
  parseIdentity,
  segmentFile,
} from '../format/directory.ts';
import { endMarkerFiles, newestEndMarker, noEndMarkerProblem } from '../format/end-marker.ts';
import { readEndMarkers } from '../format/end-marker.ts';
import { DamageList, withDirectoryErrors } from '@rsl/storage';
import { findLockHolder } from '@rsl/storage/directory-lock';
import { scanSegments, type SegmentScanResult } from './scan-segments.ts';
import type { Damage, InspectLogOptions, LogReport } from '@rsl/storage/inspect';
import { mayHaveLostWrites } from '../write/unsynced-flag.ts';
import { isSharedIdentity } from './record-collector.ts';
import { reportDamageOrRethrow } from './walk-segment.ts';

/** A segment file can be missed while it is being renamed, so a listing with a gap is retried. */
const listAttemptsMax = 5;

const optionNames: OptionNames<InspectLogOptions> = { visit: true, onProgress: true };

/**
 * Reports a log's owner, its segment files, the state stored in it, and any damage. The log does
 * not have to fit in memory.
 *
 * Rejects with `RSL_INVALID_OPTION` if there is no log, `RSL_STORAGE_UNUSABLE` if permission is
 * denied, or `RSL_INCOMPATIBLE` if the log has a newer format.
 */
export async function inspectLog(
  directory: string,
  options: InspectLogOptions = {},
): Promise<LogReport> {
  checkOptionNames(options, optionNames);
  const { onProgress, visit } = options;
  const damage = new DamageList();
  return withDirectoryErrors(directory, async () => {
    checkLogFormat(directory);
    const usedBy = await findLockHolder(directory);
    // Read the end marker, which records how far the log is durable, before the segments. Otherwise
    // a running replica could advance it past the scanned data, which would look like data loss.
    const marker = newestEndMarker(readEndMarkers(directory));
    const listing = listLog(directory);
    const identity = inspectIdentity(directory, listing, damage);
    const isCreationUnfinished = !listing.hasIdentity && isPartlyCreated(directory, listing);
    if (!listing.hasIdentity && !isCreationUnfinished) {
      damage.add(identityFile(directory), 0, 'the identity file is missing');
    }
    if (listing.segments.length === 0) {
      damage.add(segmentFile(directory, 1), 0, 'the log has no segments');
    }
    const listSegments = () => listLog(directory).segments;
    const scan = await scanSegments(
      { directory, listSegments, identity, visit, onProgress },
      damage,
    );
    const canCheckTail = listing.hasIdentity && !scan.segments.some(({ wasRemoved }) => wasRemoved);
    const tailDamage = canCheckTail ? findTailDamage(directory, marker?.position, scan) : [];
    return {
      directory,
      usedBy,
      mayHaveLostWrites: mayHaveLostWrites(directory),
      identity,
      isShared: identity === undefined ? scan.isShared : isSharedIdentity(identity),
      segments: scan.segments,
      stores: scan.stores,
      tail: scan.tail,
      spares: { files: listing.spares.length, bytes: totalBytesOf(listing.spares) },
      damage: damage.isFull ? damage.list : [...damage.list, ...tailDamage],
      damageCount: damage.count + tailDamage.length,
    };
  });
}

/** Returns damage if the end marker is missing, or if the log ends before the marker's position. */
function findTailDamage(
  directory: string,
  durablePosition: number | undefined,
  { position, tail }: SegmentScanResult,
): Damage[] {
  if (durablePosition === undefined) {
    const file = endMarkerFiles(directory)[0] as string;
    return [{ file, offset: 0, problem: noEndMarkerProblem, isAtTail: true }];
  }
  if (position >= durablePosition) return [];
  const problem =
    `the log has lost its tail: it ends at position ${position}, ` +
    `but was durable through position ${durablePosition}`;
  return [{ file: tail?.file ?? directory, offset: tail?.offset ?? 0, problem, isAtTail: true }];
}

function listLog(directory: string): DirectoryListing {
  let listing = listDirectory(directory);
  for (let attempts = 1; attempts < listAttemptsMax && hasGap(listing); attempts++) {
    listing = listDirectory(directory);
  }
  const { hasIdentity, segments } = listing;
  if (hasIdentity || segments.length > 0) return listing;
  const advice = "pass the log's directory (usually DATA/log)";
  throw new InvalidOptionError('directory', `no log in ${directory}; ${advice}`);
}

const hasGap = ({ segments }: DirectoryListing): boolean =>
  segments.some((sequence, i) => sequence !== (segments[0] as number) + i);

/** True if creation was interrupted before its last step, which writes the identity file. */
const isPartlyCreated = (directory: string, { segments }: DirectoryListing): boolean =>
  segments.length === 1 && segments[0] === 1 && isEmptySegment(segmentFile(directory, 1));

function inspectIdentity(
  directory: string,
  { hasIdentity }: DirectoryListing,
  damage: DamageList,
): StoreIdentity | undefined {
  if (!hasIdentity) return undefined;
  const file = identityFile(directory);
  let text: string;
  try {
    text = fs.readFileSync(file, 'utf8');
  } catch (error) {
    reportDamageOrRethrow(error, file, 0, damage);
    return undefined;
  }
  const identity = parseIdentity(text, file);
  if (identity === undefined) damage.add(file, 0, 'invalid identity file');
  return identity;
}

/** A file that was deleted after the directory was listed counts as 0 bytes. */
const totalBytesOf = (files: readonly string[]): number =>
  files.reduce((sum, file) => sum + (fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0);
