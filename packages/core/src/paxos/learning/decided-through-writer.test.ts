/** Tests when `decided-through` records are written. */
import { expect, test } from 'vitest';
import { DecidedThroughWriter, recordIntervalOf } from './decided-through-writer.ts';
import { Executor } from '../executor.ts';
import { Outbox } from '../outbox.ts';
import { batch, group, recordsOf, settingsOf } from '../../../test/paxos/fixture.ts';

function createWriter(slotsInFlightMax = 4) {
  const executor = new Executor(group(3), 10);
  const writer = new DecidedThroughWriter(
    settingsOf(1, { limits: { slotsInFlightMax } }),
    executor,
    0,
  );
  return (dispatchedThrough: number, nowMs: number) => {
    const out = new Outbox();
    for (let s = executor.dispatchedThrough + 1; s <= dispatchedThrough; s += 1) {
      executor.dispatch(s, batch('x'), new Outbox());
    }
    writer.writeIfDue(nowMs, out);
    return recordsOf(out.drain());
  };
}

test('writes a record every slotsInFlightMax slots', () => {
  // This bounds how many slots a restart has to learn again.
  const write = createWriter();
  expect(write(13, 0)).toEqual([]);
  expect(write(14, 0)).toEqual([{ kind: 'decided-through', slot: 14 }]);
  expect(write(17, 0)).toEqual([]);
});

test('writes a record after 50 ms if new slots were dispatched', () => {
  const write = createWriter();
  expect(write(10, 10_000)).toEqual([]);
  expect(write(11, 10_000)).toEqual([{ kind: 'decided-through', slot: 11 }]);
  expect(write(12, 10_049)).toEqual([]);
  expect(write(12, 10_050)).toEqual([{ kind: 'decided-through', slot: 12 }]);
  expect(write(12, 20_000)).toEqual([]);
});

test('the interval grows with the time of a write, but not with that of a round trip', () => {
  const intervalOf = (roundTripMs: number, voteMs: number): number =>
    recordIntervalOf({ delays: { roundTripMs, voteMs, pauseMs: 0 } });
  expect([intervalOf(200, 201), intervalOf(1, 21), intervalOf(1, 900)]).toEqual([50, 200, 500]);
});
