/** What a tool found that measures: whether all was right, and whether it was fast enough. */
export interface Verdict {
  readonly isRight: boolean;
  readonly isFast: boolean;
}

/**
 * Its exit code: 0, 1 if something was wrong, or 3 if nothing was, but a bar of speed was missed.
 * The machine may have been busy with other things then: CI tries again after a 3 only.
 */
export function exitCodeOf({ isRight, isFast }: Verdict): 0 | 1 | 3 {
  if (!isRight) return 1;
  return isFast ? 0 : 3;
}
