/** The assertion function and the error type that all of the simulator's checkers share. */

/** `safety`: wrong behavior. `liveness`: no progress. `contract`: an internal assertion failed. */
export type FailureKind = 'safety' | 'liveness' | 'contract';

/** Thrown when a simulation finds a bug. */
export class CheckFailedError extends Error {
  override readonly name = 'CheckFailedError';
  readonly kind: FailureKind;

  constructor(kind: FailureKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

export function check(condition: boolean, message: () => string): void {
  if (!condition) throw new CheckFailedError('safety', message());
}
