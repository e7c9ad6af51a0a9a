/** The pluggable interface for exchanging frames (encoded messages) between replicas. */
import type { PeerAddress, ReplicaId, StoreId } from '../paxos/membership.ts';

export type { PeerAddress };

/** The largest frame that a guest (a peer that `Endpoint.setPeers` does not list) can exchange. */
export const guestFrameBytesMax = 4_096;

/** The maximum bytes queued on one `Lane` to or from a guest: two full frames with headers. */
export const guestQueueBytesMax = 2 * guestFrameBytesMax + 64;

/** One of two independently ordered streams to a peer, so that bulk data cannot delay votes. */
export type Lane = 'votes' | 'bulk';

/** The identity of this process in one group. */
export interface LocalIdentity {
  /** The name of the group. */
  readonly group: string;
  readonly id: ReplicaId;
  /** The store ID: the random ID of this replica's log. A wiped log gets a new ID. */
  readonly store: StoreId;
  /** Chosen at random on each start, to distinguish processes with the same `id` and `store`. */
  readonly instance: number;
}

/** The sender of a frame, as established by the connection's handshake. */
export interface PeerIdentity {
  readonly id: ReplicaId;
  readonly store: StoreId;
}

/** The peer at the other end of a connection. */
export interface ConnectedPeer extends PeerIdentity {
  /** A random number that changes each time the peer starts. See `LocalIdentity.instance`. */
  readonly instance: number;
}

/** The events that a transport reports to one group. */
export interface TransportEvents {
  /**
   * A frame arrived. Its bytes are valid only during the call, so copy any that must be retained.
   * `frame` is a plain Uint8Array, never a Buffer, so `slice` makes a copy. If the handler throws
   * RSL_FRAME_INVALID, the transport counts the frame as invalid and closes this group's connection
   * to the peer, but no other group's. Any other exception is a bug, and may be left uncaught.
   */
  frame(from: PeerIdentity, frame: Uint8Array): void;
  /** A peer went up (both lanes work) or down. Its frames are delivered only while it is up. */
  peer(peer: ConnectedPeer, up: boolean): void;
  /** Fires after a `send` returned false, once the queue has space or the peer is up again. */
  drain(to: ReplicaId): void;
}

/**
 * Carries frames between processes for any number of groups. It may lose, delay or duplicate
 * frames, but never corrupts, truncates, merges or invents one. Frames on the same `Lane` stay in
 * order, but may overtake frames on the other lane.
 *
 * The transport refuses a peer that does not serve the group or has an unexpected ID. It also
 * refuses a peer if a process with the same `id`, but a different `store` or `instance`, is already
 * connected.
 *
 * An *admitted* peer is one listed by the last `Endpoint.setPeers`. Any other peer is a *guest* of
 * that group, even if another group admits it. A guest causes `peer` and `frame` events too, but:
 *
 * - Frames in either direction have at most `guestFrameBytesMax` bytes, and each lane queues at
 *   most `guestQueueBytesMax`. At both ends, `send` returns false for a larger frame, and
 *   `drain` follows once the guest is admitted.
 * - The transport disconnects a guest after a few seconds, or sooner to make room for another peer.
 *   The guest may connect again.
 *
 * Admitting a connected guest lifts these limits without disconnecting it.
 */
export interface Transport {
  /** Starts serving a group. Throws RSL_INVALID_OPTION if a group of that name is already open. */
  open(local: LocalIdentity, events: TransportEvents): Endpoint;
  /** The address on which the transport listens, such as `127.0.0.1:7001`. Valid once listening. */
  readonly address: string;
  /** Closes all endpoints. No event follows the call. Idempotent. */
  close(): Promise<void>;
}

/** One group's handle on a transport. */
export interface Endpoint {
  /**
   * Replaces the list of admitted peers and their addresses. The transport keeps connections open
   * to these peers, and reopens any that close. A peer is admitted even if it has no address for
   * this transport. If a connected peer is no longer listed, it becomes a guest (see `Transport`),
   * but still gets the frames already queued for it.
   */
  setPeers(peers: readonly PeerAddress[]): void;
  /**
   * Queues one frame, the concatenation of `parts`, which the caller must not modify afterwards. A
   * lane may lose frames but keeps their order. The transport must not modify `parts` either,
   * because the caller may send them to several peers.
   *
   * Drops the frame and returns false if the queue is full, the peer is down or the frame is too
   * large for a guest. In these cases, wait for `drain` and send the frame again. Also returns
   * false for a frame above `limits.frameBytesMax`, which can never be sent and needs no `drain`.
   */
  send(to: ReplicaId, lane: Lane, parts: readonly Uint8Array[]): boolean;
  /**
   * Starts to write the queued frames now, because the caller is about to block the thread. May
   * emit `drain`. A transport that does not delay its writes may omit this method.
   */
  flush?(): void;
  /** Returns the total bytes queued for a peer: at most `limits.sendQueueBytesMax` per lane. */
  queuedBytes(to: ReplicaId): number;
  /**
   * Returns how many bytes have arrived of the frame that a peer is now sending on the bulk lane,
   * or 0 if there is none. The frame may belong to any group in the peer's process. A growing count
   * shows that the peer is alive, even if its heartbeats are delayed. A transport that cannot tell
   * may omit this method.
   */
  partialFrameBytes?(from: ReplicaId): number;
  /**
   * Returns an opaque object that stands for the connection to a peer, or undefined if the peer is
   * down. Valid from the `peer` event on. Groups get the same object only if they share the
   * connection, and then test it together. A transport may omit this method.
   */
  connectionOf?(peer: ReplicaId): object | undefined;
  /**
   * Says why a peer is down, in a lower-case phrase such as `connection refused`, for error
   * messages and the replica's status. Returns undefined if the peer is up or no attempt to connect
   * has failed. A transport that cannot tell may omit this method.
   */
  lastError?(peer: ReplicaId): string | undefined;
  /**
   * Returns the number of lost connections and failed attempts since a peer was last up, and the
   * time since the latest failure. Returns undefined if there are none. A transport may omit this
   * method.
   */
  connectionFailures?(peer: ReplicaId): { count: number; lastAgeMs: number } | undefined;
  /**
   * Closes this endpoint. No event follows, and `send` returns false. The transport keeps serving
   * its other groups, and this group may be opened again. Idempotent.
   */
  close(): void;
}
