/** The messages between a MutantRunner and its vitest process. */

/** `plain` has contracts disabled, like the production build. */
export type Build = 'contracts' | 'plain';

/** One run of a test file in the sandbox. */
export interface Trial {
  readonly build: Build;
  /** The path of the test file, relative to the sandbox. */
  readonly file: string;
  /** Runs only the test with this title. */
  readonly only?: string;
}

export interface TrialRequest extends Trial {
  /** The source files that have changed since the previous request. */
  readonly changedFiles: readonly string[];
}

export interface TestFailure {
  /** Undefined if the file failed to load. */
  readonly test: string | undefined;
  readonly message: string;
  /** The first contract that the test violated. */
  readonly contract: string | undefined;
}

export interface TrialResponse {
  readonly passed: number;
  readonly failure: TestFailure | undefined;
}
