/** Every hand-written mutant. */
import type { Mutant } from '../mutant.ts';
import { agreementMutants } from './agreement.ts';
import { executionMutants } from './execution.ts';
import { healthMutants } from './health.ts';
import { paxosMutants } from './paxos.ts';
import { readMutants } from './reads.ts';
import { reconfigurationMutants } from './reconfiguration.ts';
import { storageMutants } from './storage.ts';
import { versionMutants } from './versions.ts';
import { watchAndEffectMutants } from './watches-and-effects.ts';

export const mutants: readonly Mutant[] = [
  ...agreementMutants,
  ...executionMutants,
  ...healthMutants,
  ...paxosMutants,
  ...readMutants,
  ...reconfigurationMutants,
  ...storageMutants,
  ...versionMutants,
  ...watchAndEffectMutants,
];
