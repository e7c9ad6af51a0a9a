/** Tests that a stopped configuration decides nothing more, even if nothing starts the next. */
import { expect, test } from 'vitest';
import { PaxosHarness } from './harness.ts';
import { ballot, group, phase1a, phase2a } from './fixture.ts';

test('a stop survives a restart', () => {
  // Slot 3 belongs to the next configuration, which may already have decided it. A replica that had
  // recorded only "decided through 2" would not know after a restart that slot 2 was the last.
  const harness = new PaxosHarness();
  harness.elect(1);
  harness.propose(1, 'a');
  harness.propose(1, 'stop');
  harness.wait(1_000);
  for (const id of [1, 2, 3]) harness.crash(id);
  for (const id of [1, 2, 3]) harness.restart(id);
  harness.wait(2_000);
  for (const id of [1, 2, 3]) harness.propose(id, 'late');
  harness.wait(1_000);
  expect([1, 2, 3].map((id) => harness.replica(id).view.dispatchedThrough)).toEqual([2, 2, 2]);
});

test.each([0, 7])('a snapshot of a later configuration stops a replica at slot %i', (startSlot) => {
  // The snapshot covers the stop, so the stop is never dispatched here. A replica that lost its
  // state starts at the snapshot's slot (7) and only then receives the snapshot's membership.
  const harness = new PaxosHarness({ scripted: [2, 3] });
  const membership = group(3, { number: 2, firstSlot: 5 });
  harness.step(1, { kind: 'snapshot-installed', slot: startSlot, membership: group(3) });
  const effects = harness.step(1, { kind: 'snapshot-installed', slot: 7, membership });
  const records = [{ kind: 'configuration', membership }];
  expect(effects).toContainEqual({ kind: 'persist', records, then: [] });
  harness.campaign(1);
  harness.inject(2, 1, phase1a(ballot(3, 2), 8));
  harness.inject(2, 1, phase2a(ballot(3, 2), 8, 'x'));
  harness.sync(1);
  expect(harness.inFlight).toEqual([]);
});
