/** Determines whether a mutant is killed by its test file. */
import type { MutantRunner } from './mutant-runner.ts';
import type { Mutant } from './mutant.ts';

export type TrialRunner = Pick<MutantRunner, 'runTrial' | 'withMutant'>;

export interface Verdict {
  readonly outcome: 'killed' | 'survived' | 'timed out' | 'does not apply';
  /** The test that failed, or the reason for any other outcome. */
  readonly detail: string;
}

export async function testMutant(mutant: Mutant, runner: TrialRunner): Promise<Verdict> {
  const { killer } = mutant;
  try {
    const response = await runner.withMutant(mutant, () => runner.runTrial(killer));
    // A timeout does not show what is wrong, so it does not count as a kill.
    if (response === undefined || / timed out in \d+ ?ms/.test(response.failure?.message ?? ''))
      return { outcome: 'timed out', detail: killer };
    if (response.failure === undefined) return { outcome: 'survived', detail: killer };
    const { message, test } = response.failure;
    // A mutant that does not compile is invalid, because any test would kill it.
    if (test === undefined) throw new Error(`the mutant stops ${killer} from loading: ${message}`);
    return { outcome: 'killed', detail: `“${test}”` };
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    return { outcome: 'does not apply', detail };
  }
}

/** Runs a test file without a mutant. Returns a message unless it passes, as a killer must. */
export async function checkControlRun(
  file: string,
  runner: TrialRunner,
): Promise<string | undefined> {
  const response = await runner.runTrial(file);
  if (response === undefined) return `${file}: timed out`;
  const { failure, passed } = response;
  if (failure !== undefined) return `${file}: ${failure.test ?? 'the file'}: ${failure.message}`;
  return passed === 0 ? `${file}: no test ran` : undefined;
}
