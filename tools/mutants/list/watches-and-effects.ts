/** Mutants of the rules for watches and side effects. */
import type { Mutant } from '../mutant.ts';

export const watchAndEffectMutants: readonly Mutant[] = [
  {
    name: 'Q5: starts a watch without a linearizable barrier',
    file: 'packages/client/src/gateway/watches/watch-hub.ts',
    find: "replica.barrier('linearizable',",
    replace: "replica.barrier('local',",
    killer: 'packages/client/test/integration/watches.test.ts',
  },
  {
    name: 'P13: starts an effect without a linearizable barrier',
    file: 'packages/machine/src/effects/reporter.ts',
    find: "replica.barrier('linearizable')",
    replace: "replica.barrier('local')",
    killer: 'packages/machine/test/integration/work/effects.test.ts',
  },
  {
    name: 'P13: completes an effect before its function has resolved',
    file: 'packages/machine/src/effects/attempts.ts',
    find: 'await run();',
    replace: 'run().catch(() => {});',
    killer: 'packages/machine/test/integration/work/effects.test.ts',
  },
];
