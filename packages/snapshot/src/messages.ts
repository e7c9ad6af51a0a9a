/**
 * Snapshot messages, as plain objects. Some pass between replicas. The rest pass within a replica,
 * between the protocol (which may run on a worker thread) and the `SnapshotService` that does I/O.
 */
import type { Membership, Slot } from '@rsl/core';
import type {
  DivergenceRequest,
  Effect,
  SnapshotFootprint,
  SnapshotKey,
  SnapshotMeta,
} from '@rsl/core/protocol';

/** A message between replicas. */
export type PeerMessage =
  /**
   * Asks for a snapshot at or after `neededSlot`. `purpose` says what the sender will do with it:
   *
   * - 'install': load it. A receiver that has no such snapshot saves one.
   * - 'store': only keep it on disk.
   */
  | { readonly kind: 'query'; readonly neededSlot: Slot; readonly purpose: 'install' | 'store' }
  /** The sender's snapshots, newest first. The receiver prefers to download from a follower. */
  | {
      readonly kind: 'offer';
      readonly snapshots: readonly SnapshotMeta[];
      readonly isLeader: boolean;
    }
  /** Requests a range of a snapshot. Several requests may be in flight. */
  | {
      readonly kind: 'get';
      readonly digest: string;
      readonly offset: number;
      readonly bytesMax: number;
    }
  /** The reply to `get`. The last chunk of a snapshot may be shorter than requested. */
  | {
      readonly kind: 'chunk';
      readonly digest: string;
      readonly offset: number;
      readonly bytes: Uint8Array;
    }
  /** The sender cannot serve this snapshot. */
  | { readonly kind: 'unavailable'; readonly digest: string }
  /** The sender no longer needs this snapshot, nor the log after it. */
  | { readonly kind: 'done'; readonly digest: string };

/**
 * The result of `fetchNow`. `no-source` means that no peer served a snapshot within `noSourceMs`.
 */
export type FetchOutcome =
  | { readonly kind: 'copied'; readonly meta: SnapshotMeta }
  | { readonly kind: 'nothing-newer' }
  | { readonly kind: 'no-source' }
  | { readonly kind: 'failed'; readonly code: string };

/** From the protocol to `SnapshotService`. To "copy" is to download a peer's snapshot. */
export type SnapshotRequest =
  /**
   * `membership` applies from `fromSlot` on. Sent before the first slot is executed, and before the
   * first slot of every later configuration. No response.
   */
  | {
      readonly kind: 'membership-changed';
      readonly fromSlot: Slot;
      readonly membership: Membership;
    }
  /** Sent when this replica gains or loses leadership. No response. */
  | { readonly kind: 'leadership-changed'; readonly isLeader: boolean }
  /** Reads a chunk for a peer, and leaves the snapshot open. Response: `read` or `read-failed`. */
  | {
      readonly kind: 'read';
      readonly digest: string;
      readonly offset: number;
      readonly bytesMax: number;
      readonly requestId: number;
    }
  /** Closes the snapshot, because no peer is reading it any more. */
  | { readonly kind: 'release'; readonly digest: string }
  /**
   * Starts or resumes a copy, and suspends any other copy. Response: `copying`. Every response for
   * this copy carries `requestId`, to distinguish it from a late response for an earlier copy.
   */
  | { readonly kind: 'copy'; readonly meta: SnapshotMeta; readonly requestId: number }
  /** Appends to the copy. Response: `written`, or none if the copy has already failed. */
  | { readonly kind: 'write'; readonly bytes: Uint8Array }
  /** Completes the copy. Response: `copied`, or none if the copy has already failed. */
  | { readonly kind: 'commit' }
  /** Closes the copy so that it can be resumed later. No response. */
  | { readonly kind: 'suspend-copy' }
  /** Asks for a save, because a peer or a restart needs `neededSlot`, and no snapshot has it. */
  | { readonly kind: 'save-needed'; readonly neededSlot: Slot }
  /** The log is filling up. `SpacePressure` defines the levels. */
  | {
      readonly kind: 'space-needed';
      readonly level: 'short' | 'critical' | 'full';
      /** False if a new snapshot would free too little of the log. */
      readonly shouldSave: boolean;
    }
  /**
   * Checks that the newest snapshot is intact. Sent before deleting log slots that a restart from
   * an older snapshot would need. Response: `verified` on success, and otherwise none.
   */
  | { readonly kind: 'verify-newest' }
  /** Checks that the snapshots still exist, before a truncation. Response: `snapshots-checked`. */
  | { readonly kind: 'check-snapshots' }
  /** The log had no room for the slots that are needed to undo a recent migration. */
  | { readonly kind: 'recovery-point-lost' }
  /** Sent by core, when the result of comparing the members' states changes. No response. */
  | DivergenceRequest
  /**
   * No peer has served a snapshot that covers `neededSlot` in time. Response: `wait-cancelled` if
   * the replica can do without one, and otherwise none.
   */
  | { readonly kind: 'no-source'; readonly neededSlot: Slot; readonly arePeersInDoubt?: true }
  /** Ends the fetch that `fetch-requested` began. No response. */
  | { readonly kind: 'fetch-ended'; readonly outcome: FetchOutcome }
  /** Replaces the state with this snapshot. Response: `installed` or `install-failed`. */
  | { readonly kind: 'install'; readonly meta: SnapshotMeta };

/**
 * Responses and unsolicited events, from `SnapshotService` to the protocol. Failures carry the code
 * of an `RslError`.
 */
export type SnapshotResponse =
  /** The committed snapshots, newest first. Sent at startup and on every change. */
  | {
      readonly kind: 'snapshots';
      /** The log after this slot is needed to undo a recent migration. */
      readonly recoverySlot?: Slot | undefined;
      readonly snapshots: readonly SnapshotMeta[];
      /** Only at startup: the snapshot that an interrupted copy belongs to. */
      readonly partialCopy?: SnapshotKey | undefined;
    }
  /**
   * Sent during log replay at startup, so that the protocol can estimate the log's size. `bytes` is
   * the amount replayed since the previous report.
   */
  | { readonly kind: 'replayed'; readonly slot: Slot; readonly bytes: number }
  /** The list of snapshots has just been compared with the store, and is up to date. */
  | { readonly kind: 'snapshots-checked' }
  /** This snapshot was just read and found intact. */
  | { readonly kind: 'verified'; readonly digest: string }
  /**
   * Reports disk usage. Sent after each new list of snapshots, and during a save. `draftBytes` is
   * the amount that the current save has written.
   */
  | ({ readonly kind: 'footprint'; readonly draftBytes: number } & SnapshotFootprint)
  /** A `saveNow` call has succeeded. Used only to manage a disk that also holds the log. */
  | { readonly kind: 'manual-save-done' }
  /** The user has called `retainLogFrom`. */
  | { readonly kind: 'retain-log'; readonly from: Slot }
  /** A save or a copy failed for lack of space. */
  | { readonly kind: 'store-full' }
  /** The user has called `fetchNow`. Answered by a `fetch-ended` request. */
  | { readonly kind: 'fetch-requested' }
  /** The digest for `slot` is being computed. `slot` is 0 if hashing ended without a result. */
  | { readonly kind: 'hashing'; readonly slot: Slot }
  /** The digest of this replica's state, at a slot where members compare their states. */
  | Omit<Extract<Effect, { kind: 'state-digest' }>, 'waitMs'>
  | { readonly kind: 'read'; readonly requestId: number; readonly bytes: Uint8Array }
  | { readonly kind: 'read-failed'; readonly requestId: number; readonly code: string }
  /** The first `bytes` bytes are already on disk and verified, so the copy continues from there. */
  | { readonly kind: 'copying'; readonly bytes: number; readonly requestId: number }
  /** `bytes` is the total written so far. */
  | { readonly kind: 'written'; readonly bytes: number; readonly requestId: number }
  /** The copy is verified, durable and committed. */
  | { readonly kind: 'copied'; readonly meta: SnapshotMeta; readonly requestId: number }
  /** A `copy`, `write` or `commit` failed. The partial copy may still be resumable. */
  | { readonly kind: 'copy-failed'; readonly code: string; readonly requestId: number }
  /** The state reflects every slot up to `slot`. */
  | { readonly kind: 'installed'; readonly slot: Slot; readonly membership: Membership }
  /** The replica no longer waits for a snapshot, and is ready to execute its log from slot 1. */
  | { readonly kind: 'wait-cancelled' }
  /** The state is unchanged. If the snapshot was corrupt, it has been set aside. */
  | { readonly kind: 'install-failed'; readonly code: string };
