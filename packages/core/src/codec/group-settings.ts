/**
 * The settings that all replicas of a group must share. They are replicated state: the leader
 * changes them with a command in the log, so every replica switches at the same slot.
 */
import type { ByteReader, ByteWriter } from './bytes.ts';
import type { Manifest } from './manifest.ts';

/** The newest version of the log, snapshot and message formats that this library understands. */
export const protocolVersion = 1;

/** The highest valid application version. */
export const applicationVersionMax = 65_535;

/** The versions, the size limit and the manifest that are in effect in a group. */
export interface GroupSettings {
  /** The version of the library's formats. It never decreases. */
  readonly protocolVersion: number;
  /** The version of the state machine's commands and snapshots. It never decreases. */
  readonly applicationVersion: number;
  /** The size of the largest command or batch that every member can handle. */
  readonly payloadBytesMax: number;
  /** The commands, hooks and so on that the group uses. Needs `StateMachine.release`. */
  readonly manifest?: Manifest | undefined;
}

/** The settings before the first change. They are part of the log format and must never change. */
export const initialGroupSettings: GroupSettings = {
  protocolVersion: 1,
  applicationVersion: 1,
  payloadBytesMax: 1024 * 1024,
};

/** Omits the manifest, which is large, and therefore written only where it is needed. */
export function writeGroupSettings(settings: GroupSettings, out: ByteWriter): void {
  out.u16(settings.protocolVersion);
  out.u16(settings.applicationVersion);
  out.u32(settings.payloadBytesMax);
}

export const readGroupSettings = (reader: ByteReader): GroupSettings => ({
  protocolVersion: reader.u16(),
  applicationVersion: reader.u16(),
  payloadBytesMax: reader.u32(),
});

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
  if (group.applicationVersion <= applicationVersion) return undefined;
  return describe('application', group.applicationVersion, applicationVersion);
}
