import fc from 'fast-check';
import { test } from 'vitest';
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
const happening = fc.oneof(
  { weight: 8, arbitrary: run },
  { weight: 3, arbitrary: change },
  { weight: 3, arbitrary: fc.record({ kind: fc.constantFrom('propose', 'read'), id }) },
  fc.record({ kind: fc.constantFrom('campaign', 'save', 'wipe', 'cut', 'heal'), id }),
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('crash'), id, durableAppends: fc.nat(4) }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('restart'), id }) },
) as fc.Arbitrary<ScenarioAction>;

/** The same stories every time, and RSL_PROPERTY_RUNS times as many if asked. */
const times = Math.max(1, Number(process.env['RSL_PROPERTY_RUNS'] ?? 1));

test(
  'whatever happens, all execute the same, and in the end the last members decide',
  () => {
    // The judge of the world looks at every step: one value in a slot, one configuration for a
    // number, nothing past a stop, nobody who votes gone before its stop, nothing said too early.
    const play = (story: readonly ScenarioAction[]): void => {
      const drama = new Scenario();
      for (const what of story) drama.apply(what);
      drama.heal();
      const { cluster } = drama;
      drama.recover(15_000);
      const { highestSlot } = cluster.checker;
      drama.propose();
      // Whoever has no vote hears of its leader now and then.
      cluster.wait(3_000);
      check(cluster.checker.highestSlot > highestSlot, () => 'nothing is decided any more');
      const open = cluster.running.filter(({ reads }) => reads.size > 0).map((node) => node.id);
      check(open.length === 0, () => `reads of ${open.join()} are not answered`);
      cluster.calls.checkRefusals(cluster.checker);
    };
    const stories = fc.array(happening, { minLength: 5, maxLength: 30 });
    fc.assert(fc.property(stories, play), { seed: 15, numRuns: 40 * times });
  },
  120_000 * times,
);
