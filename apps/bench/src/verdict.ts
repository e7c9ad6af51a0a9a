/** The outcome of a benchmark, and the exit code that reports it. */

export interface Verdict {
  /** No command failed, and no bound on memory or disk space was exceeded. */
  readonly isCorrect: boolean;
  /** Every speed target was met. */
  readonly isFast: boolean;
}

/** 0 on success, 1 if the run was incorrect, 3 if it was correct but missed a speed target. */
export function exitCodeOf({ isCorrect, isFast }: Verdict): 0 | 1 | 3 {
  if (!isCorrect) return 1;
  return isFast ? 0 : 3;
}

/**
 * Returns the verdict for a workload. `baselineRatio` is its throughput divided by the throughput
 * of the same I/O without consensus.
 */
export function workloadVerdict(
  { errors, baselineRatio = 1 }: { readonly errors: number; readonly baselineRatio?: number },
  ratioMin: number,
): Verdict {
  return { isCorrect: errors === 0, isFast: baselineRatio >= ratioMin };
}
