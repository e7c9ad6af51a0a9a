/** Limits on the memory and time that this process spends on Redis clients. */

const KiB = 1024;
const MiB = 1024 * KiB;

export const defaultClientLimits = {
  /** Further connections receive an error and are closed. */
  connectionsMax: 4_096,
  /** The maximum size of a command or transaction. Watched keys are limited to a quarter of it. */
  commandBytesMax: 512 * KiB,
  argumentsMax: 65_536,
  /** The maximum length of a command in the inline (telnet) syntax. */
  inlineBytesMax: 64 * KiB,
  /** A client's consecutive writes, or consecutive reads, are batched up to this size. */
  bundleBytesMax: 64 * KiB,
  /** The server stops reading from a connection whose unanswered commands reach either limit. */
  pendingCommandsMax: 16_384,
  pendingBytesMax: 1 * MiB,
  /** The total size of partly received and unanswered commands, over all connections. */
  bufferedBytesMax: 256 * MiB,
  /** Execution pauses for a connection whose unsent replies exceed this size. */
  outputPauseBytes: 1 * MiB,
  /** The maximum size of one reply. A larger reply closes the connection. */
  outputBytesMax: 64 * MiB,
  /** A client is disconnected if it stalls this long while sending a command or reading replies. */
  stallMs: 60_000,
  /** How long the server retries a command, including across leader changes. */
  timeoutMs: 10_000,
} as const;

export type ClientLimits = { readonly [K in keyof typeof defaultClientLimits]: number };
