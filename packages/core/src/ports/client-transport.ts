/**
 * The interface for connections between clients and replicas. Unlike the `Transport` between
 * replicas, a client connection is reliable: frames (messages) arrive in order, or it is closed.
 */

/**
 * What a client may do. `read-only` allows queries, `read-write` also allows commands, and `admin`
 * also allows administering the group.
 */
export type Role = 'read-only' | 'read-write' | 'admin';

/** The holder of a client certificate that the listener has verified for its group. */
export interface ClientIdentity {
  readonly name: string;
  /** Undefined if the certificate identifies the client but grants no role. */
  readonly role: Role | undefined;
  /** Set for the certificate of a past, present or future member, which has no role. */
  readonly memberIds?: readonly number[];
}

/** The events of one client connection. No event follows `closed`. */
export interface ClientConnectionEvents {
  /** Delivers a frame, whose bytes are valid only during the call. A throw ends the connection. */
  frame(frame: Uint8Array): void;
  /** Called on the replica's end whenever bytes arrive, which may change `receiveBufferBytes`. */
  received?(): void;
  /** Called after `send` or `sendLarge` has returned false, once the frame may fit. */
  drain(): void;
  /**
   * The connection ended. Called at most once, and not on the side that called `close`. `error` may
   * be any Error, but a ConnectError lets the client distinguish a protocol mismatch from a failure
   * that is worth retrying.
   */
  closed(error: Error | undefined): void;
}

/** One end of a client connection. */
export interface ClientConnection {
  /** The address of the other end, for logging. */
  readonly remote: string;
  /**
   * Set on the replica's end if the client presented a certificate. Only `selectGroup` changes it.
   */
  readonly identity?: ClientIdentity | undefined;
  /**
   * A listener that was opened with the group name '' serves any group. On its connections, checks
   * the client's certificate for `group`, and sets `identity`. Returns the reason to refuse the
   * client, if any.
   */
  selectGroup?(group: string): string | undefined;
  /**
   * True if the connection uses TLS. Set on the replica's end. If true, the client must present a
   * certificate or a password.
   */
  readonly isEncrypted?: boolean;
  /**
   * On the client's end, returns the member IDs that the replica's certificate has in `group`. The
   * list is empty without a certificate. Call it after `open`.
   */
  memberIdsIn?(group: string): readonly number[];
  /**
   * Queues one frame, the concatenation of `parts`, which the caller must not modify afterwards.
   * Returns false and queues nothing if the connection is not open or the queue would exceed
   * `sendQueueBytesMax`. Throws RangeError if the frame is empty or exceeds the `frameBytesMax` of
   * either end.
   */
  send(parts: readonly Uint8Array[]): boolean;
  /**
   * Like `send`, but also returns false while the network is busy with earlier frames that were
   * sent this way. The caller holds its large frames meanwhile, so that small ones can overtake.
   */
  readonly sendLarge?: ClientConnection['send'] | undefined;
  /** The number of bytes waiting to be sent. */
  readonly queuedBytes: number;
  /**
   * If set, the connection queues no copy of a part of at least this size, so a part that many
   * connections have queued takes memory only once.
   */
  readonly uncopiedBytesMin?: number | undefined;
  /** The bytes of memory that are allocated for a partly received frame. */
  readonly receiveBufferBytes?: number;
  /** Stops reading until `resume`. Frames that have already arrived may still be delivered. */
  pause(): void;
  /** Resumes reading, starting with the frames that were held back. */
  resume(): void;
  /**
   * How many bytes of an incomplete frame have arrived. A client treats growth of this number as a
   * sign that the replica is responding.
   */
  readonly partialFrameBytes?: number;
  /**
   * Tells the replica's end whether the client has logged in. `serveClients` passes false when it
   * accepts the connection, and true after the login. Until the login, the listener should accept
   * only a few KiB from this connection. A listener at its connection limit should close an
   * unauthenticated connection to make room for a new one.
   */
  setAuthenticated?(isAuthenticated: boolean): void;
  /** Sends the queued frames if that is possible without waiting, then closes. No event follows. */
  close(): void;
  /** Like `close`, but discards the queued frames, so that their memory is free at once. */
  destroy?(): void;
}

/** The replica's side of a client transport. */
export interface ClientListener {
  /** The address that clients can connect to, for example `127.0.0.1:7501`. */
  readonly address: string;
  /**
   * Starts accepting connections. The listener calls `accept` for each new connection, and `accept`
   * returns that connection's event handlers. Call `serve` only once. `requiresLogin` means that
   * clients must log in, so the listener need not keep out the other accounts of its machine.
   */
  serve(
    accept: (connection: ClientConnection) => ClientConnectionEvents,
    options?: { readonly requiresLogin: boolean },
  ): void;
  /** Closes the listener and all its connections. No event follows. Idempotent. */
  close(): Promise<void>;
}

/** The client's side of a client transport. */
export interface ClientConnector {
  /**
   * Starts connecting to `address`. Emits `open` on success or `closed` on failure, never
   * synchronously. Frames can be sent only after `open`. A connector that authenticates servers
   * accepts only a member of `group`, or a member of any group if `group` is omitted.
   */
  connect(
    address: string,
    events: ClientConnectionEvents & { open(): void },
    group?: string,
  ): ClientConnection;
  /**
   * True if other machines cannot read what is sent to `address`, as with TLS or loopback.
   * Otherwise a client refuses to send its password, unless `allowPlaintext` is set.
   */
  isConfidential?(address: string): boolean;
}

/** The limits of one client connection. */
export interface ClientTransportLimits {
  /** The maximum size of a frame, in bytes. */
  readonly frameBytesMax: number;
  /** The maximum number of bytes queued for sending. */
  readonly sendQueueBytesMax: number;
}
