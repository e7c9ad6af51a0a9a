/** Shrinks a failing seed to a smaller case that fails the same way. */
import { type SeedCase, type SeedResult, failureSignature } from './run-seed.ts';

/** Any change alters the whole trace, so each candidate is tried with several seeds. */
const seedsTried = 12;

/**
 * Greedily removes faults, lowers their levels, removes replicas and clients, and shortens the run.
 * Calls `onProgress` with each smaller failure.
 */
export async function shrinkFailure(
  failed: SeedResult,
  run: (seedCase: SeedCase) => Promise<SeedResult>,
  onProgress: (smaller: SeedResult) => void,
): Promise<SeedResult> {
  const signature = failed.failure === undefined ? '' : failureSignature(failed.failure);
  let best = failed;
  for (let smaller = true; smaller;) {
    smaller = false;
    for (const candidate of candidatesOf(best)) {
      const failure = await earliestFailure(candidate, signature, run);
      if (failure === undefined) continue;
      best = failure;
      smaller = true;
      onProgress(best);
      break;
    }
  }
  return best;
}

async function earliestFailure(
  candidate: SeedCase,
  signature: string,
  run: (seedCase: SeedCase) => Promise<SeedResult>,
): Promise<SeedResult | undefined> {
  const seeds = Array.from({ length: seedsTried }, (_, i) => candidate.seed + i * 1_000_003);
  const results = await Promise.all(seeds.map((seed) => run({ ...candidate, seed })));
  const failing = results.filter(
    ({ failure }) => failure && failureSignature(failure) === signature,
  );
  return failing.toSorted((a, b) => (a.failure?.step ?? 0) - (b.failure?.step ?? 0))[0];
}

/** Yields cases that are each smaller in one respect. */
function* candidatesOf({ case: seedCase, resolved, failure }: SeedResult): Generator<SeedCase> {
  if (resolved === undefined) return;
  const { replicas, faults, machine } = resolved;
  const { clients = 4, durationMs } = seedCase;
  const endMs = Math.ceil(failure?.atMs ?? 0);
  const base: SeedCase = { ...seedCase, ...resolved, clients };
  const kinds = Object.entries(faults).filter(([, level]) => level > 0);
  for (const [kind] of kinds) yield { ...base, faults: { ...faults, [kind]: 0 } };
  if ((resolved.mode ?? 'inline') !== 'inline') yield { ...base, mode: 'inline' };
  if (resolved.stateOnDisk) yield { ...base, stateOnDisk: false };
  if (replicas > 3) yield { ...base, replicas: 3 };
  if (clients > 1) yield { ...base, clients: clients - 1 };
  if (endMs < (durationMs ?? Infinity) / 2) yield { ...base, durationMs: endMs };
  if (machine !== 'digest') yield { ...base, machine: 'digest' };
  for (const [kind, level] of kinds) {
    if (level > 1) yield { ...base, faults: { ...faults, [kind]: level - 1 } };
  }
}

/** Formats the case as a golden script. Scripts always run on the digest machine. */
export function formatScript({ case: seedCase, failure }: SeedResult): string {
  const message = (failure?.message ?? '').split('\n')[0];
  return `# Seed ${seedCase.seed}: ${message}\nsimulate ${JSON.stringify(seedCase)}\n`;
}
