/** Reports core's comparison of the members' states, and says if this one may be shared. */
import { DivergedError, type Logger, type RslError } from '@rsl/core';
import type { DivergenceRequest, SnapshotsServiceContext } from '@rsl/core/protocol';
import type { ProgressReporter } from './progress.ts';
import type { SaveOptions } from './save-options.ts';

export interface DivergenceHandlerContext {
  readonly replica: SnapshotsServiceContext;
  readonly onDiverged: SaveOptions['onDiverged'];
  readonly logger: Logger;
  readonly reporter: ProgressReporter;
}

export class DivergenceHandler {
  readonly #context: DivergenceHandlerContext;
  /** Set while digests differ and no quorum has confirmed that this replica's digest is correct. */
  #unconfirmedStateError: DivergedError | undefined;

  constructor(context: DivergenceHandlerContext) {
    this.#context = context;
  }

  /**
   * The error to report while this replica's state may be wrong, that is, while members disagree on
   * the state digest or on the checksums of executed slots.
   *
   * The replica then serves no snapshot, because a peer that loaded it could form a quorum with the
   * wrong state. Nor does it save one, which would delete the older snapshots and truncate the log.
   */
  get error(): RslError | undefined {
    return this.#unconfirmedStateError ?? this.#context.replica.divergence();
  }

  onRequest(request: DivergenceRequest): void {
    const { logger, onDiverged, reporter } = this.#context;
    this.#unconfirmedStateError = undefined;
    if (request.kind === 'divergence-ended')
      return logger.info({}, 'state digests no longer differ');
    const { others, slot, verdict } = request;
    const error = new DivergedError(request);
    if (onDiverged === 'stop' && verdict !== 'other-replica') this.#unconfirmedStateError = error;
    const level = onDiverged === 'stop' && verdict !== 'unknown' ? 'error' : 'warn';
    logger[level]({ err: error, code: error.code, slot, verdict, others }, 'states have diverged');
    reporter.report({ kind: 'diverged', slot, verdict, others, error });
  }
}
