/** Mutants of the verdict on a group's health, and of the evidence behind it. */
import type { Mutant } from '../mutant.ts';

export const healthMutants: readonly Mutant[] = [
  {
    name: 'H1: counts a voter that cannot reach the others',
    file: 'packages/core/src/engine/health/verdict.ts',
    find: 'const linked = fullyLinked(voting);',
    replace: 'const linked = voting;',
    killer: 'packages/core/test/integration/properties/verdict.test.ts',
  },
  {
    name: 'H1: lets a member stop although the quorum needs it',
    file: 'packages/core/src/engine/health/verdict.ts',
    find: '(margin > 0 ||',
    replace: '(margin >= 0 ||',
    killer: 'packages/core/test/integration/properties/verdict.test.ts',
  },
  {
    name: 'H2: a check accepts a write from before the call',
    file: 'packages/core/src/engine/health/health-monitor.ts',
    find: 'evidence.writeAgeMs <= ageMsMax + slackMs;',
    replace: 'evidence.writeAgeMs <= ageMsMax + slackMs + 2_000;',
    killer: 'packages/core/test/integration/health.test.ts',
  },
  {
    name: 'H2: uses a status reply of any age',
    file: 'packages/core/src/engine/health/health-monitor.ts',
    find: ' || requestId.sentAtMs < oldestMs',
    replace: '',
    killer: 'packages/core/test/integration/health.test.ts',
  },
  {
    name: 'H3: takes a pause of the process for a hung disk',
    file: 'packages/core/src/engine/health/write-monitor.ts',
    find: 'new RunningClock(deps.timings.tickMs + tickGapMsMax)',
    replace: 'new RunningClock(Infinity)',
    killer: 'packages/core/src/engine/health/write-monitor.test.ts',
  },
  {
    name: 'H3: keeps running with a hung disk',
    file: 'packages/core/src/engine/health/write-monitor.ts',
    find: 'this.#withoutProgressMs >= this.#deps.timings.diskStallMsMax',
    replace: 'false',
    killer: 'packages/core/src/engine/health/write-monitor.test.ts',
  },
];
