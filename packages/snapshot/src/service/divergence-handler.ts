/** Acts on the result of comparing state digests: raises alarms, or stops the replica. */
import { DivergedError, type Logger, type RslError } from '@rsl/core';
import type { SnapshotsServiceContext } from '@rsl/core/protocol';
import type { StateDifference } from '../messages.ts';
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
   */
  get error(): RslError | undefined {
    return this.#unconfirmedStateError ?? this.#context.replica.divergence();
  }

  /** Handles differing digests. `verdict` says which replica has the wrong state, if known. */
  onDifference({ others, runtimeDifference, slot, verdict }: StateDifference): void {
    const { logger, onDiverged, replica, reporter } = this.#context;
    const error = new DivergedError({ slot, subject: 'state', verdict, others, runtimeDifference });
    const level = onDiverged === 'stop' && verdict !== 'unknown' ? 'error' : 'warn';
    logger[level]({ err: error, code: error.code, slot, verdict, others }, 'states have diverged');
    reporter.report({ kind: 'diverged', slot, verdict, others, error });
    if (onDiverged === 'warn') return;
    const isLocalStateCorrect = verdict === 'other-replica';
    this.#unconfirmedStateError = isLocalStateCorrect ? undefined : error;
    // If the peers are wrong, raise the alarm about them, and clear the alarm about this replica.
    replica.setDivergedPeers(isLocalStateCorrect ? error : undefined);
    if (isLocalStateCorrect) replica.setDivergence(undefined);
    if (verdict === 'this-replica') replica.fail(error);
  }

  /** Raises the alarm, because no quorum agrees and no more digests are expected. */
  onDifferenceUnresolved(): void {
    this.#context.replica.setDivergence(this.#unconfirmedStateError);
  }

  onDifferenceEnded(): void {
    const { logger, replica } = this.#context;
    logger.info({}, 'state digests no longer differ');
    this.#unconfirmedStateError = undefined;
    replica.setDivergedPeers(undefined);
    replica.setDivergence(undefined);
  }
}
