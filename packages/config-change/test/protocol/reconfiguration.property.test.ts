/** Property test of reconfiguration under crashes, partitions, packet loss and lost stores. */
import * as fc from 'fast-check';
import { test, vi } from 'vitest';
import { MembershipChange } from '../../src/protocol/membership-change.ts';
import { Scenario, type ScenarioAction } from './scenario.ts';
import { check } from './safety-checker.ts';

const id = fc.integer({ min: 1, max: 7 });
const change = fc.record({
  kind: fc.constant('change'),
  id,
  members: fc.uniqueArray(id, { minLength: 1, maxLength: 4 }),
  operation: fc.constantFrom('swap', 'swap', 'swap', 'promote', 'demote', 'renew'),
  isForced: fc.boolean(),
});
const run = fc.record({
  kind: fc.constant('run'),
  ms: fc.nat(800),
  lossPercent: fc.nat(20),
  seed: fc.integer({ min: 1, max: 1_000_000 }),
});
const actionArbitrary = fc.oneof(
  { weight: 8, arbitrary: run },
  { weight: 3, arbitrary: change },
  { weight: 3, arbitrary: fc.record({ kind: fc.constantFrom('propose', 'read'), id }) },
  fc.record({ kind: fc.constantFrom('campaign', 'save', 'wipe', 'isolate', 'rejoin'), id }),
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('crash'), id, durableAppends: fc.nat(4) }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('restart'), id }) },
) as fc.Arbitrary<ScenarioAction>;

/** RSL_PROPERTY_RUNS multiplies the number of runs. The seed is fixed. */
const multiplier = Math.max(1, Number(process.env['RSL_PROPERTY_RUNS'] ?? 1));

test(
  'under any faults, all replicas execute the same values, and the final members make progress',
  async () => {
    const proposals = vi.spyOn(MembershipChange.prototype, 'createStopValue');
    // Checked at every step: one value per slot, one configuration per number, no proposal past a
    // stop, no voter advancing before its stop, and no message revealing state that is not durable.
    const runScenario = (actions: readonly ScenarioAction[]): void => {
      proposals.mockClear();
      const scenario = new Scenario();
      for (const action of actions) scenario.apply(action);
      scenario.heal();
      const { cluster } = scenario;
      scenario.recover(15_000);
      const { highestSlot } = cluster.checker;
      scenario.propose();
      // A non-member learns of its leader only by polling, so allow time for its reads.
      cluster.wait(3_000);
      check(cluster.checker.highestSlot > highestSlot, () => 'the group makes no progress');
      const blocked = cluster.running.filter(({ reads }) => reads.size > 0).map((node) => node.id);
      check(blocked.length === 0, () => `reads on replicas ${blocked.join()} never completed`);
      const changes = proposals.mock.contexts as MembershipChange[];
      const automatic = changes.flatMap(({ isAutomatic, target }) => (isAutomatic ? [target] : []));
      cluster.calls.checkRefusals(cluster.checker, automatic);
    };
    const actionLists = fc.array(actionArbitrary, { minLength: 5, maxLength: 30 });
    await fc.assert(fc.property(actionLists, runScenario), { seed: 15, numRuns: 40 * multiplier });
  },
  120_000 * multiplier,
);
