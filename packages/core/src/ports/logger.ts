/** The pluggable interface for logging. */

/**
 * A structured logger; a pino logger can be passed directly. A method should not block. If it
 * throws or returns a promise that rejects, the line is counted as dropped, and nothing else fails.
 */
export interface Logger {
  /** Logs details that are useful only for troubleshooting. */
  debug(fields: object, message: string): void;
  /** Logs infrequent lifecycle events. */
  info(fields: object, message: string): void;
  /** Logs abnormal conditions under which the replica still works. */
  warn(fields: object, message: string): void;
  /** Logs failures that need attention. The error, if any, is in `fields.err`. */
  error(fields: object, message: string): void;
  /** How many lines this logger has lost. Added to `status().counters.logLinesDropped`. */
  readonly droppedLines?: number;
}
