/** Limits on the memory and time that Redis clients can make this process spend. */

const KiB = 1024;
const MiB = 1024 * KiB;

export const defaultClientLimits = {
  /** Further connections receive an error and are closed. */
  connectionsMax: 4_096,
  /** Limits a command and a queued transaction. Watched keys may use a quarter of it. */
  commandBytesMax: 512 * KiB,
  argumentsMax: 65_536,
  inlineBytesMax: 64 * KiB,
  /** Consecutive writes, or consecutive reads, are bundled up to this size. */
  bundleBytesMax: 64 * KiB,
  /** Per connection. At either of these two limits, the server stops reading the socket. */
  pendingCommandsMax: 16_384,
  pendingBytesMax: 1 * MiB,
  /** Partial and pending commands, summed over all connections. */
  bufferedBytesMax: 256 * MiB,
  /** Execution pauses for a connection whose unsent replies exceed this size. */
  outputPauseBytes: 1 * MiB,
  /** A larger reply closes the connection. */
  outputBytesMax: 64 * MiB,
  /** Closes a client that stalls this long while sending a command or reading replies. */
  stallMs: 60_000,
  /** How long a command is retried. */
  timeoutMs: 10_000,
} as const;

export type ClientLimits = { readonly [K in keyof typeof defaultClientLimits]: number };
