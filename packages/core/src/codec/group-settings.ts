/**
 * The settings that all replicas of a group must share. They are replicated state: the leader
 * changes them with a command in the log, so every replica switches at the same slot.
 */
import type { Slot } from '../paxos/slot.ts';
import type { ByteReader, ByteWriter } from './bytes.ts';

/** The newest version of the log, snapshot and message formats that this library understands. */
export const protocolVersion = 2;

/** The highest valid application version. */
export const applicationVersionMax = 65_535;

/** The hash of a release's code. The log holds only this, and never the code. */
export type ReleaseId = string;

/** The outcome of a group's latest attempt to switch to a release of the state machine's code. */
export interface GroupRelease {
  /** Counts the attempts from 1, whether or not they succeeded. */
  readonly number: number;
  /** The slot of the attempt, or 0 in a backup that has just been restored. */
  readonly slot: Slot;
  /** The release that executes the slots from then on. Undefined until an attempt succeeds. */
  readonly id: ReleaseId | undefined;
  /** The release that the attempt was for, if it failed. */
  readonly failedId: ReleaseId | undefined;
  /** The `memoryBytesMax` under which the attempt failed. A higher limit brings another attempt. */
  readonly failedMemoryBytesMax?: number | undefined;
  /** The latest switch that has migrated the data of an earlier release, if any. */
  readonly migration?: GroupMigration | undefined;
}

/** A switch of releases that has run migrations. With slot 0, the restore of a backup. */
export interface GroupMigration {
  readonly slot: Slot;
  /** For how long the group had had a leader by then, in total. */
  readonly leaderTimeMs: number;
  /** The release that executed the slot before. */
  readonly previousId: ReleaseId;
}

/** The versions, the size limits and the release that are in effect in a group. */
export interface GroupSettings {
  /** The version of the library's formats. It never decreases. */
  readonly protocolVersion: number;
  /** The version of the state machine's commands and snapshots. It never decreases. */
  readonly applicationVersion: number;
  /** The size of the largest command or batch that every member can handle. */
  readonly payloadBytesMax: number;
  /** The lowest of the members' offers of memory; see `StateMachine.memoryBytesMax`. */
  readonly memoryBytesMax: number;
  /** Present once a machine with `releases` has executed its first slot. */
  readonly release?: GroupRelease | undefined;
}

/** The settings before the first change. They are part of the log format and must never change. */
export const initialGroupSettings: GroupSettings = {
  protocolVersion: 1,
  applicationVersion: 1,
  payloadBytesMax: 1024 * 1024,
  // Above any offer, because a limit falls at once but rises only while all members are connected.
  memoryBytesMax: Number.MAX_SAFE_INTEGER,
};

/** The offer of a member that has neither a `StateMachine.memoryBytesMax` nor a `heap`. */
export const defaultMemoryBytesMax = 1024 * 1024 * 1024;

/** The version of a command that no release knows is just below this. */
export const firstReleaseStamp = applicationVersionMax + 2;

/**
 * A command of a machine with releases names the release that checked it: in place of a version, it
 * requires this number, which is above all versions. It executes only if no switch came between.
 */
export const releaseStampOf = ({ release }: GroupSettings): number =>
  firstReleaseStamp + (release?.number ?? 0);

/** True if a failed switch is attempted again once the group's limit is `memoryBytesMax`. */
export const isRetriedWith = (release: GroupRelease | undefined, memoryBytesMax: number): boolean =>
  memoryBytesMax > (release?.failedMemoryBytesMax ?? Infinity);

/**
 * Returns the settings with which a backup starts a new group. That group has no release yet, so
 * that it can switch to any code. The release that saved the backup is recorded as a migration in
 * slot 0, a slot that never executes.
 */
export function toRestoredSettings(settings: GroupSettings): GroupSettings {
  const previousId = settings.release?.id ?? restoredReleaseOf(settings);
  if (previousId === undefined) return { ...settings, release: undefined };
  const migration = { slot: 0, leaderTimeMs: 0, previousId };
  const release = { number: 1, slot: 0, id: undefined, failedId: undefined, migration };
  return { ...settings, release };
}

/** The release that saved a restored backup, if known, until a switch has succeeded. */
export const restoredReleaseOf = ({ release }: GroupSettings): ReleaseId | undefined =>
  release?.id === undefined ? release?.migration?.previousId : undefined;

export function writeGroupSettings(settings: GroupSettings, out: ByteWriter): void {
  out.u16(settings.protocolVersion);
  out.u16(settings.applicationVersion);
  out.u32(settings.payloadBytesMax);
  out.u64(settings.memoryBytesMax);
  const { release } = settings;
  out.u32(release?.number ?? 0);
  if (release === undefined) return;
  out.u64(release.slot);
  out.shortText(release.id ?? '');
  out.shortText(release.failedId ?? '');
  out.u64(release.failedMemoryBytesMax ?? 0);
  const { migration } = release;
  out.shortText(migration?.previousId ?? '');
  if (migration === undefined) return;
  out.u64(migration.slot);
  out.u64(migration.leaderTimeMs);
}

export function readGroupSettings(reader: ByteReader): GroupSettings {
  const [protocolVersion, applicationVersion] = [reader.u16(), reader.u16()];
  const [payloadBytesMax, memoryBytesMax] = [reader.u32(), reader.u64()];
  const settings = { protocolVersion, applicationVersion, payloadBytesMax, memoryBytesMax };
  const number = reader.u32();
  if (number === 0) return settings;
  const readId = (): ReleaseId | undefined => reader.shortText() || undefined;
  const release = { number, slot: reader.slot(), id: readId(), failedId: readId() };
  const [failedMemoryBytesMax, previousId] = [reader.u64(), readId()];
  if (failedMemoryBytesMax > 0) Object.assign(release, { failedMemoryBytesMax });
  if (previousId !== undefined) {
    const migration = { slot: reader.slot(), leaderTimeMs: reader.u64(), previousId };
    Object.assign(release, { migration });
  }
  return Object.assign(settings, { release }); // In Node 20, a spread is 30 times slower.
}

/** Returns why a replica cannot run in a group with these settings, or undefined if it can. */
export function versionProblemOf(
  group: GroupSettings,
  applicationVersion: number,
): string | undefined {
  const describe = (what: string, required: number, supported: number): string =>
    `the group runs ${what} version ${required}, but this replica supports only up to version ` +
    `${supported}; upgrade this replica. A group's version never falls; see docs/guide/upgrades.md`;
  if (group.protocolVersion > protocolVersion) {
    return describe('protocol', group.protocolVersion, protocolVersion);
  }
  // With releases, a replica whose own code is older runs its copy of the group's.
  if (group.applicationVersion <= applicationVersion || group.release?.id !== undefined)
    return undefined;
  return describe('application', group.applicationVersion, applicationVersion);
}
