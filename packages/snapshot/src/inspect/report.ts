/** The result types of `inspectSnapshots`. All are serializable as JSON. */
import type { SnapshotMeta } from '@rsl/core/protocol';

/** Corruption or another problem found in a file. */
export interface Damage {
  readonly file: string;
  /** The byte offset in `file`. */
  readonly offset: number;
  readonly problem: string;
}

/** A complete snapshot file, either in use or quarantined (set aside as corrupt). */
export interface InspectedSnapshot {
  readonly file: string;
  readonly fileBytes: number;
  /** The group's name. Undefined if the header is unreadable. */
  readonly group: string | undefined;
  readonly chunkBytes: number | undefined;
  /** Undefined if the header or footer is corrupt. */
  readonly meta: SnapshotMeta | undefined;
  /** Whether the content matches its checksums and digest. Set only with the `verify` option. */
  readonly verified: boolean | undefined;
}

/** A partial download of a peer's snapshot. A later download of that snapshot resumes from it. */
export interface InspectedDownload {
  readonly file: string;
  readonly fileBytes: number;
  /** The slot and digest of the snapshot being downloaded. */
  readonly slot: number;
  readonly digest: string;
  /** The number of valid content bytes downloaded so far. Set only with the `verify` option. */
  readonly bytes: number | undefined;
}

/** The files in a snapshot directory, and any corruption found in them. */
export interface SnapshotsReport {
  readonly directory: string;
  /** The process that has locked the directory, if any. It may change files during the scan. */
  readonly usedBy: string | undefined;
  /** The committed snapshots, newest first. */
  readonly snapshots: readonly InspectedSnapshot[];
  /** Partial downloads of peers' snapshots. */
  readonly copies: readonly InspectedDownload[];
  /** Unfinished saves: in progress, or cut short by a crash. Opening the store deletes them. */
  readonly drafts: readonly { readonly file: string; readonly fileBytes: number }[];
  /** The last snapshot that was quarantined, retained for diagnosis. Not counted in `damage`. */
  readonly quarantined: InspectedSnapshot | undefined;
  /** The first 1,000 problems, in the order found. */
  readonly damage: readonly Damage[];
  /** The total number of problems. */
  readonly damageCount: number;
}

/** Options for `inspectSnapshots`. */
export interface InspectSnapshotsOptions {
  /** Reads and checks all content. By default, only headers and footers are checked. */
  readonly verify?: boolean;
  /** With `verify`, called after each chunk. The counts start again for each snapshot. */
  readonly onProgress?: ((bytes: number, bytesTotal: number) => void) | undefined;
}
