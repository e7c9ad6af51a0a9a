/** The `Logger` for programs that want no output. */
import type { Logger } from '../ports/logger.ts';

/** A logger that discards everything. */
export const silentLogger: Logger = { debug() {}, info() {}, warn() {}, error() {} };
