/** Mutants of the checks that `simulateMachine` applies to a user's machine. */
import { inFile, type Mutant } from '../mutant.ts';

export const machineSimulationMutants: readonly Mutant[] = inFile(
  'packages/core/src/simulator/user-machine/machine-checker.ts',
  ['packages/node/test/testing.test.ts'],
  [
    {
      name: 'simulateMachine accepts results that differ between replicas',
      rule: 'P7',
      find: 'if (Buffer.compare(expected, result) === 0) return;',
      replace: 'if (Buffer.compare(expected, result) <= 1) return;',
    },
    {
      name: 'simulateMachine accepts states that differ between replicas',
      rule: 'P7',
      find: 'if (first.value.equals(saved)) return saved;',
      replace: 'if (saved.equals(saved)) return saved;',
    },
  ],
);
