/** Mutants of the rules for watches, timers and side effects. */
import type { Mutant } from '../mutant.ts';

const simulatedWork = 'packages/simulator/test/integration/simulate-work.test.ts';

export const watchAndEffectMutants: readonly Mutant[] = [
  {
    name: 'Q5: starts a watch without a linearizable barrier',
    file: 'packages/client/src/watches/watch-hub.ts',
    find: "replica.barrier('linearizable',",
    replace: "replica.barrier('local',",
    killer: 'packages/client/test/watches.test.ts',
  },
  {
    name: 'P13: starts an effect without a linearizable barrier',
    file: 'packages/machine/src/work/effect-runner.ts',
    find: "replica.barrier('linearizable')",
    replace: "replica.barrier('local')",
    killer: 'packages/machine/test/effects.test.ts',
  },
  {
    name: 'P13: completes an effect before its function has resolved',
    file: 'packages/machine/src/work/effect-runner.ts',
    find: 'await run();',
    replace: 'run().catch(() => {});',
    killer: 'packages/machine/test/effects.test.ts',
  },
  {
    name: 'P13: runs a timer again after it has succeeded',
    file: 'packages/machine/src/work/timer-runner.ts',
    find: 'this.#work.remove(timer.id);',
    replace: '',
    killer: simulatedWork,
  },
  {
    name: 'P13: loses a timer that throws',
    file: 'packages/machine/src/work/timer-runner.ts',
    find: 'else this.#onFailed(timer, exception, batch);',
    replace: 'else this.#work.remove(timer.id);',
    killer: simulatedWork,
  },
  {
    name: 'P13: runs a timer early',
    file: 'packages/machine/src/work/pending-work.ts',
    find: 'timer.dueAtMs > timeMs || timer.id',
    replace: 'timer.id',
    killer: simulatedWork,
  },
  {
    name: 'P13: leaves a removed item in the store',
    file: 'packages/machine/src/work/pending-work.ts',
    find: 'if (item === undefined) store.delete(String(id));',
    replace: 'if (item === undefined) continue;',
    killer: simulatedWork,
  },
  {
    name: 'P13: restarts the count of attempts with each leader',
    file: 'packages/machine/src/work/effect-runner.ts',
    find: 'effect.status.started + 1;',
    replace: '1;',
    killer: simulatedWork,
  },
  {
    name: 'P13: sets an effect aside after one death in which it ran alone',
    file: 'packages/machine/src/work/suspects.ts',
    find: 'status.soloAttempts >= 2',
    replace: 'status.soloAttempts >= 1',
    killer: simulatedWork,
  },
  {
    name: 'P13: never suspects an effect that kills its leaders',
    file: 'packages/machine/src/work/suspects.ts',
    find: 'deathsOf(effect) >= 2',
    replace: 'deathsOf(effect) < 0',
    killer: simulatedWork,
  },
];
