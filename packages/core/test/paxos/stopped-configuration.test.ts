// A configuration that has ended decides nothing more, also where no layer begins the next (R9).
import { expect, test } from 'vitest';
import { PaxosHarness } from './harness.ts';
import { ballot, group, phase1a, phase2a } from './fixture.ts';

test('a stop outlives a restart', () => {
  // Slot 3 is the next configuration's, and others may have decided it there. Whoever wrote only
  // "decided through 2" would not know after a restart that slot 2 was the last.
  const b = new PaxosHarness();
  b.elect(1);
  b.propose(1, 'a');
  b.propose(1, 'stop');
  b.wait(1_000);
  for (const id of [1, 2, 3]) b.crash(id);
  for (const id of [1, 2, 3]) b.restart(id);
  b.wait(2_000);
  for (const id of [1, 2, 3]) b.propose(id, 'late');
  b.wait(1_000);
  expect([1, 2, 3].map((id) => b.replica(id).view.dispatchedThrough)).toEqual([2, 2, 2]);
});

test.each([0, 7])('a snapshot of a later configuration ends this one, from slot %i', (from) => {
  // The stop is somewhere in the snapshot, and is never released here. Whoever had lost its state
  // begins at the snapshot's slot, and hears of it only then.
  const b = new PaxosHarness({ scripted: [2, 3] });
  const membership = group(3, { number: 2, firstSlot: 5 });
  b.step(1, { kind: 'snapshot-installed', slot: from, membership: group(3) });
  const effects = b.step(1, { kind: 'snapshot-installed', slot: 7, membership });
  const records = [{ kind: 'configuration', membership }];
  expect(effects).toContainEqual({ kind: 'persist', records, then: [] });
  b.campaign(1);
  b.inject(2, 1, phase1a(ballot(3, 2), 8));
  b.inject(2, 1, phase2a(ballot(3, 2), 8, 'x'));
  b.sync(1);
  expect(b.inFlight).toEqual([]);
});
