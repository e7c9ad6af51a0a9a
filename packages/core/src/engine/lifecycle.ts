/**
 * Records whether the engine is waiting for its group, running or stopped. A component that meets a
 * fatal error, such as a failed log write, stops the engine here.
 */
import { logStopReason } from '../api/events.ts';
import { asRslError } from '../errors/as-rsl-error.ts';
import type { RslError } from '../errors/errors.ts';
import type { Protocol } from '../paxos/protocol.ts';
import type { Logger } from '../ports/logger.ts';

export class Lifecycle {
  readonly #logger: Logger;
  /** Undefined before the replica joins its group, and after a detected rollback. */
  protocol: Protocol | undefined;
  isStopped = false;
  /** The log was rolled back to an older copy. The engine changes the log's ID and then fails. */
  isRolledBack = false;
  /** The error that stopped the engine, if any. */
  failure: RslError | undefined;
  /** The event loop's listener, which closes the components. */
  onStop: (() => void) | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get isActive(): boolean {
    return !this.isStopped && !this.isRolledBack;
  }

  /** If `run` throws, for example on a failed assertion, stops this replica but not the process. */
  runOrFail(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.fail(asRslError(error));
    }
  }

  readonly fail = (error: RslError): void => {
    if (this.isStopped) return;
    this.failure = error;
    logStopReason(this.#logger, error);
    this.stop();
  };

  stop(): void {
    if (this.isStopped) return;
    this.isStopped = true;
    this.onStop?.();
  }
}
