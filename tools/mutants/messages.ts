/** The messages between a MutantRunner and its vitest process. */

/** Requests a *trial*: one run of a test file in the sandbox. */
export interface TrialRequest {
  /** The path of the test file, relative to the sandbox. */
  readonly file: string;
  /** The source files that have changed since the previous request. */
  readonly changedFiles: readonly string[];
}

export interface TestFailure {
  /** Undefined if the file failed to load. */
  readonly test: string | undefined;
  readonly message: string;
}

export interface TrialResponse {
  readonly passed: number;
  readonly failure: TestFailure | undefined;
}
