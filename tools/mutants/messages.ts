/** What a lane asks of its process, and what that answers. */

/** With contracts, or as what is published. */
export type Build = 'contracts' | 'plain';

/** Tests that are run in one go. */
export interface Trial {
  readonly build: Build;
  /** A test file of the copy. */
  readonly file: string;
  /** Of its tests only the one with this name. */
  readonly only?: string;
}

export interface TrialRequest extends Trial {
  /** Sources that are not what they were at the last question. */
  readonly changedFiles: readonly string[];
}

export interface TestFailure {
  /** Undefined if the file does not even load. */
  readonly test: string | undefined;
  readonly message: string;
  /** The first contract that did not hold in that test. */
  readonly contract: string | undefined;
}

export interface TrialResponse {
  readonly passed: number;
  readonly failure: TestFailure | undefined;
}
