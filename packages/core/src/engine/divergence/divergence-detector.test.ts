/** Tests the verdicts of DivergenceDetector, given histories in any order and from any run. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { propertyRuns } from '../../../test/properties/runs.ts';
import { ChecksumHistory } from '../../codec/checksum-history.ts';
import { emptyMembership } from '../../paxos/membership.ts';
import { Quorum } from '../../paxos/quorum.ts';
import { DivergenceDetector } from './divergence-detector.ts';

function quorumOf(voters: number, observers = 0): Quorum {
  const members = Array.from({ length: voters + observers }, (_, i) => {
    const role = i < voters ? 'voter' : 'observer';
    return { id: i + 1, store: 'store', role, addresses: {} } as const;
  });
  return new Quorum({ ...emptyMembership, members });
}

interface Past {
  /** The slot with a wrong outcome, and that outcome. */
  readonly fault?: readonly [slot: number, outcome: number];
  /** The slot of a loaded snapshot, which includes the sums. */
  readonly snapshot?: number;
  /** The slot at which a state machine with its own storage resumed, without the sums. */
  readonly resumed?: number;
}

function history(through: number, { fault, resumed, snapshot }: Past = {}): ChecksumHistory {
  const result = new ChecksumHistory();
  for (let slot = 1; slot <= through; slot += 1) {
    result.add(slot, slot === fault?.[0] ? fault[1] : 0);
    if (slot === snapshot) result.restart(slot, result.latest);
    if (slot === resumed) result.restart(slot, undefined);
  }
  return result;
}

/** Creates the detector of replica 1, with the histories of replicas 2, 3 and so on. */
function detectorWith(...histories: ChecksumHistory[]): DivergenceDetector<ChecksumHistory> {
  const detector = new DivergenceDetector<ChecksumHistory>(1);
  for (const [i, peer] of histories.entries()) detector.record(i + 2, 1, peer);
  return detector;
}

const three = quorumOf(3);
const wrong = { fault: [5, 1] } as const;

test('blames this replica only if a quorum of others agree with each other', () => {
  const verdictOf = (...peers: ChecksumHistory[]) =>
    detectorWith(...peers).check(history(9, wrong), three)?.verdict;
  expect(verdictOf(history(9), history(7))).toBe('this-replica');
  expect(verdictOf(history(9))).toBe('unknown');
  expect(verdictOf(history(9), history(4))).toBe('unknown');
  expect(verdictOf(history(9), history(9, { fault: [5, 2] }))).toBe('unknown');
  expect(verdictOf(history(9), history(9, wrong))).toBe('other-replica');
});

test('observers neither outvote nor confirm a voter', () => {
  const quorum = quorumOf(2, 2);
  const outnumbered = detectorWith(history(4), history(9), history(9));
  expect(outnumbered.check(history(9, wrong), quorum)?.verdict).toBe('unknown');
  const supported = detectorWith(history(9), history(9, wrong), history(9, wrong));
  expect(supported.check(history(9, wrong), quorum)?.verdict).toBe('unknown');
});

test('an observer is outvoted by a quorum of voters', () => {
  const detector = new DivergenceDetector<ChecksumHistory>(2);
  detector.record(1, 1, history(9));
  expect(detector.check(history(9, wrong), quorumOf(1, 1))?.verdict).toBe('this-replica');
});

test('a member that resumed after the fault does not confirm this replica', () => {
  // Replica 2 is so far ahead that the difference first shows in slot 16.
  const detector = detectorWith(history(200), history(20, { resumed: 8 }));
  const divergence = detector.check(history(20, wrong), three);
  expect(divergence).toMatchObject({ verdict: 'unknown', slot: 16 });
});

test('a difference survives in a snapshot', () => {
  const local = history(9, { ...wrong, snapshot: 7 });
  const divergence = detectorWith(history(9), history(9)).check(local, three);
  expect(divergence).toMatchObject({ verdict: 'this-replica', slot: 7 });
});

test('forgets its findings once this replica has installed a snapshot', () => {
  const detector = detectorWith(history(30));
  expect(detector.check(history(9, wrong), three)?.verdict).toBe('unknown');
  expect(detector.check(history(30, { resumed: 20 }), three)).toBeUndefined();
});

test('a delayed history does not replace that of a snapshot installed since', () => {
  const detector = detectorWith(history(9, wrong), history(30));
  expect(detector.check(history(30), three)?.verdict).toBe('other-replica');
  detector.record(2, 1, history(30, { snapshot: 20 }));
  detector.record(2, 1, history(9, wrong));
  expect(detector.check(history(30), three)).toBeUndefined();
});

test('compares a member again after it has restarted', () => {
  const detector = detectorWith(history(9), history(9));
  expect(detector.check(history(9), three)).toBeUndefined();
  detector.record(2, 2, history(9, wrong));
  expect(detector.check(history(9), three)).toMatchObject({ slot: 5, others: [2] });
});

test('no order of old, repeated or omitted histories blames a correct replica', async () => {
  const slots = fc.nat(300);
  const replies = fc.record({
    id: fc.constantFrom(2, 3),
    runId: fc.nat(2),
    through: slots,
    past: fc.record({ snapshot: slots, resumed: slots }, { requiredKeys: [] }),
    isOmitted: fc.boolean(),
  });
  const property = fc.property(fc.array(replies), fc.option(slots), (all, faultSlot) => {
    const detector = new DivergenceDetector<ChecksumHistory>(1);
    const local = history(100);
    for (const { id, isOmitted, past, runId, through } of all) {
      const fault = id === 3 && faultSlot !== null ? { fault: [faultSlot, 1] as const } : {};
      detector.record(id, runId, isOmitted ? undefined : history(through, { ...past, ...fault }));
      const divergence = detector.check(local, three);
      if (faultSlot === null) expect(divergence).toBeUndefined();
      expect(divergence?.verdict).not.toBe('this-replica');
      expect(divergence?.others ?? [3]).toEqual([3]);
    }
  });
  await fc.assert(property, propertyRuns(1, 200));
});
