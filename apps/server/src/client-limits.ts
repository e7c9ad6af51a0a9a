/** Limits on the memory and time that this process spends on Redis clients. */

const KiB = 1024;
const MiB = 1024 * KiB;

export const defaultClientLimits = {
  /** Further connections receive an error and are closed. */
  connectionsMax: 4_096,
  /** The size of a command or a transaction. Watched keys may use a quarter of this size. */
  commandBytesMax: 512 * KiB,
  argumentsMax: 65_536,
  /** The length of a command in the inline (telnet) syntax. */
  inlineBytesMax: 64 * KiB,
  /** A client's consecutive writes, or consecutive reads, are batched up to this size. */
  bundleBytesMax: 64 * KiB,
  /** Unanswered commands and their bytes, per connection. At either limit, reading pauses. */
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
