/** Compares `ChecksumHistory.compare` with a model that lists the retained slots one by one. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteReader, ByteWriter } from '../../src/codec/bytes.ts';
import { ChecksumHistory, type Comparison } from '../../src/codec/checksum-history.ts';
import { propertyRuns } from './runs.ts';

const steps = [1, 16, 256, 4_096, 65_536];
const slots = fc.oneof(fc.nat(100), fc.nat(1_500), fc.nat(20_000));
const replicas = fc.record({
  through: slots,
  /** The slot of a restart, and whether the replica knew its sums then. */
  from: slots,
  keepsSums: fc.boolean(),
});
type Replica = typeof replicas extends fc.Arbitrary<infer T> ? T : never;
type Fault = NonNullable<Comparison['difference']>;

const fromOf = ({ from, through }: Replica): number => (from <= through ? from : 0);

function historyOf(replica: Replica, fault?: Fault): ChecksumHistory {
  const history = new ChecksumHistory();
  for (let slot = 1; slot <= replica.through; slot += 1) {
    const subject = fault?.slot === slot ? fault.subject : undefined;
    history.add(subject === 'values' ? -slot : slot, subject === 'outcomes' ? 1 : 0);
    if (slot === replica.from)
      history.restart(slot, replica.keepsSums ? history.latest : undefined);
  }
  const out = new ByteWriter();
  history.write(out);
  return ChecksumHistory.read(new ByteReader(out.copy()));
}

function modelOf(pair: readonly Replica[], fault: Fault): Comparison | undefined {
  const retains = (replica: Replica, slot: number, step: number): boolean =>
    slot >= fromOf(replica) && slot % step === 0 && replica.through - slot < 64 * step;
  const last = Math.min(...pair.map(({ through }) => through));
  const shared: number[] = [];
  for (let slot = 0; slot <= last; slot += 1)
    if (steps.some((step) => pair.every((r) => retains(r, slot, step)))) shared.push(slot);
  if (shared[0] === undefined) return undefined;
  const comparedAfter = pair.every((r) => r.keepsSums || fromOf(r) === 0) ? 0 : shared[0];
  const slot = fault.slot > comparedAfter ? shared.find((s) => s >= fault.slot) : undefined;
  const equalThrough = shared.findLast((s) => s < (slot ?? Infinity)) ?? 0;
  return {
    comparedAfter,
    equalThrough,
    difference: slot === undefined ? slot : { slot, subject: fault.subject },
  };
}

test('reports the first shared slot at or after a fault, and nothing else', async () => {
  const faults = fc.record({ slot: slots, subject: fc.constantFrom('values', 'outcomes') });
  const property = fc.property(replicas, replicas, faults, (a, b, fault) => {
    const [faulty, correct] = [historyOf(a, fault), historyOf(b)];
    const expected = modelOf([a, b], fault);
    expect([faulty.compare(correct), correct.compare(faulty)]).toEqual([expected, expected]);
  });
  await fc.assert(property, propertyRuns(1, 300));
});
