/**
 * Limits on the connections and requests of Redis clients. Their memory and time are limited by the
 * process's `MemoryBudget` and `WorkShare`.
 */

const KiB = 1024;
const MiB = 1024 * KiB;

export const defaultClientLimits = {
  /**
   * The maximum number of regular connections. Further connections are *surplus*, as are those that
   * arrive while the process is short of file descriptors.
   */
  connectionsMax: 4_096,
  /** A surplus connection is refused unless it sends an admin command within this time. */
  surplusMsMax: 250,
  /** The maximum number of surplus connections that have not yet sent such a command. */
  surplusConnectionsMax: 32,
  /**
   * The maximum number of surplus connections that stay open because they sent an admin
   * command. At the limit, a new connection evicts an old one.
   */
  operatorConnectionsMax: 8,
  /**
   * The maximum number of *guests*: connections that have not authenticated. At the limit, a new
   * guest evicts an old one.
   */
  guestsMax: 1_024,
  /** A guest is disconnected after this long. With TLS, the time starts after the handshake. */
  guestMsMax: 5_000,
  /** The total size and number of the commands that a guest may send. */
  guestBytesMax: 4 * KiB,
  guestCommandsMax: 128,
  /** The maximum size of a command or transaction. */
  commandBytesMax: 1_000_000,
  argumentsMax: 65_536,
  /**
   * The size limit of a *bundle*: a batch of one client's consecutive writes or consecutive reads.
   */
  bundleBytesMax: 64 * KiB,
  /**
   * The server stops reading from a connection whose unanswered commands reach either limit. Up to
   * 8 busy connections get the full limits. With 16, each gets half, and so on.
   */
  pendingCommandsMax: 16_384,
  pendingBytesMax: 192 * KiB,
  /** A blocked command, such as BLPOP, fails if more than this much input is queued behind it. */
  blockedInputBytesMax: 4 * MiB,
  /** The server stops executing a connection's commands while its unsent replies exceed this. */
  outputPauseBytes: 1 * MiB,
  /** The maximum size of a reply that bypasses the log. A larger one becomes an error. */
  outputBytesMax: 64 * MiB,
  /** How often a server reports its subscriber counts to the group. Old reports expire. */
  subscriptionRenewalMs: 2_000,
  /** A client is disconnected if it stalls this long while sending a command or reading replies. */
  stallMs: 60_000,
  /**
   * TCP probes a connection that has been idle for this long. A client that acknowledges no output
   * for this long is disconnected. 0 disables both.
   */
  keepAliveMs: 60_000,
  /** How long a closing connection stays open after its last reply was sent. */
  lingerMs: 500,
  /** How long the server retries a command, including across leader changes. */
  timeoutMs: 10_000,
} as const;

export type ClientLimits = { readonly [K in keyof typeof defaultClientLimits]: number };
