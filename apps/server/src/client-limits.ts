/** Limits on the memory and time that this process spends on Redis clients. */

const KiB = 1024;
const MiB = 1024 * KiB;

export const defaultClientLimits = {
  /** Further connections receive an error and are closed. */
  connectionsMax: 4_096,
  /** A *guest* is a connection that has not authenticated. A further one displaces an old one. */
  guestsMax: 1_024,
  /** A guest is disconnected after this long. With TLS, the time starts after the handshake. */
  guestMsMax: 5_000,
  /** The total size and number of the commands that a guest may send. */
  guestBytesMax: 4 * KiB,
  guestCommandsMax: 128,
  /** The maximum size of a command or transaction. Watched keys may total a quarter of this. */
  commandBytesMax: 512 * KiB,
  argumentsMax: 65_536,
  /** The maximum length of a command in the inline (telnet) syntax. */
  inlineBytesMax: 64 * KiB,
  /** A *bundle* is a batch of one client's consecutive writes, or of its consecutive reads. */
  bundleBytesMax: 64 * KiB,
  /** The server stops reading from a connection whose unanswered commands reach either limit. */
  pendingCommandsMax: 16_384,
  pendingBytesMax: 1 * MiB,
  /** The total size of all clients' commands that are partly received or not yet answered. */
  bufferedBytesMax: 256 * MiB,
  /** The server stops executing a connection's commands while its unsent replies exceed this. */
  outputPauseBytes: 1 * MiB,
  /** The maximum size of one reply. A larger reply closes the connection. */
  outputBytesMax: 64 * MiB,
  /** A client is disconnected if it stalls this long while sending a command or reading replies. */
  stallMs: 60_000,
  /** How long the server retries a command, including across leader changes. */
  timeoutMs: 10_000,
} as const;

export type ClientLimits = { readonly [K in keyof typeof defaultClientLimits]: number };
