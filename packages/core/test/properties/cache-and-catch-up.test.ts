/** Properties of the value cache, decided-through writer, catch-up scheduler and member lookup. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CatchUpScheduler } from '../../src/paxos/learning/catch-up-scheduler.ts';
import { DecidedThroughWriter } from '../../src/paxos/learning/decided-through-writer.ts';
import { Executor } from '../../src/paxos/executor.ts';
import { memberOf } from '../../src/paxos/membership.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import { ValueCache } from '../../src/paxos/learning/value-cache.ts';
import { batch, group, learnReply, member, recordsOf, settingsOf } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

test(
  'the cache holds the newest values that fit, and always at least the newest',
  async () => {
    const bytesMax = 30;
    const steps = fc.array(
      fc.oneof(
        { weight: 9, arbitrary: fc.nat({ max: 25 }).map((length) => ({ length, skip: 0 })) },
        { weight: 1, arbitrary: fc.nat({ max: 4 }).map((skip) => ({ length: -1, skip })) },
      ),
      { maxLength: 60, size: 'max' },
    );
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 50 }), steps, (first, sequence) => {
        const cache = new ValueCache(first, bytesMax);
        let next = first;
        let entries: { readonly slot: Slot; readonly text: string }[] = [];
        const totalBytes = () => entries.reduce((sum, { text }) => sum + text.length + 1, 0);
        for (const { length, skip } of sequence) {
          if (length < 0) {
            cache.skipThrough(next + skip);
            next += skip + 1;
            entries = [];
          } else {
            const text = String(next % 10).repeat(length);
            cache.add(next, batch(text));
            entries.push({ slot: next, text });
            next += 1;
            while (entries.length > 1 && totalBytes() > bytesMax) entries.shift();
          }
          assert.equal(cache.bytes, totalBytes());
          assert.equal(cache.firstSlot, entries[0]?.slot ?? next);
          for (let slot = Math.max(1, next - 40); slot < next + 2; slot += 1) {
            const entry = entries.find((candidate) => candidate.slot === slot);
            assert.deepEqual(cache.at(slot), entry && batch(entry.text));
          }
        }
      }),
      propertyRuns(161, 60),
    );
  },
  propertyTimeoutMs,
);

test(
  'decided-through is written after slotsInFlightMax slots or 50 ms, and no sooner',
  async () => {
    const slotsInFlightMax = 5;
    const steps = fc.array(fc.record({ slots: fc.nat({ max: 3 }), ms: fc.nat({ max: 30 }) }), {
      maxLength: 50,
    });
    await fc.assert(
      fc.property(fc.nat({ max: 9 }), steps, (executed, sequence) => {
        const executor = new Executor(group(3), executed);
        const settings = settingsOf(1, { limits: { slotsInFlightMax } });
        const writer = new DecidedThroughWriter(settings, executor, 0);
        const out = new Outbox();
        let [writtenSlot, atMs, nowMs] = [executed, 0, 0];
        for (const { slots, ms } of sequence) {
          nowMs += ms;
          for (let i = 0; i < slots; i += 1) {
            executor.dispatch(executor.dispatchedThrough + 1, batch('x'), new Outbox());
          }
          writer.writeIfDue(nowMs, out);
          const slot = executor.dispatchedThrough;
          const isDue =
            slot > writtenSlot && (slot - writtenSlot >= slotsInFlightMax || nowMs - atMs >= 50);
          assert.deepEqual(
            recordsOf(out.drain()),
            isDue ? [{ kind: 'decided-through', slot }] : [],
          );
          if (isDue) [writtenSlot, atMs] = [slot, nowMs];
        }
      }),
      propertyRuns(162, 500),
    );
  },
  propertyTimeoutMs,
);

test(
  'catch-up sends one request at a time, waits before retrying, and tries every source',
  async () => {
    const [retryMs, graceMs] = [200, 25];
    const sources = [2, 3, 4];
    const steps = fc.array(
      fc.record({
        ms: fc.nat({ max: 120 }),
        reply: fc.option(
          fc.record({
            from: fc.constantFrom(...sources),
            values: fc.nat({ max: 2 }),
            slotOffset: fc.nat({ max: 3 }),
          }),
          { nil: undefined, freq: 2 },
        ),
      }),
      { maxLength: 80, size: 'max' },
    );
    await fc.assert(
      fc.property(steps, (sequence) => {
        const catchUp = new CatchUpScheduler(retryMs);
        let neededSlot = 1;
        let nowMs = 0;
        let missingSinceMs: number | undefined;
        let request:
          | { readonly source: number; readonly slot: Slot; readonly atMs: number }
          | undefined;
        for (const { ms, reply } of sequence) {
          nowMs += ms;
          missingSinceMs ??= nowMs;
          const source = catchUp.nextSource(neededSlot, sources, graceMs, nowMs);
          if (source !== undefined) {
            expect(sources).toContain(source);
            expect(nowMs - missingSinceMs, 'age of the gap').toBeGreaterThanOrEqual(graceMs);
            if (request?.slot === neededSlot) {
              expect(nowMs - request.atMs).toBeGreaterThanOrEqual(retryMs);
            }
            request = { source, slot: neededSlot, atMs: nowMs };
          }
          if (reply === undefined) continue;
          const { from, values, slotOffset } = reply;
          const matchesRequest =
            request?.source === from && request.slot === neededSlot && slotOffset === 0;
          const texts = Array.from({ length: values }, () => 'x');
          const madeProgress = catchUp.onReply(from, learnReply(neededSlot + slotOffset, texts));
          assert.equal(madeProgress, matchesRequest && values > 0);
          if (matchesRequest) request = undefined;
          if (madeProgress) {
            neededSlot += values;
            missingSinceMs = undefined;
          }
        }
        // Once replies stop, every source must be tried in turn.
        const triedSources = Array.from({ length: 12 }, () => {
          nowMs += retryMs;
          return catchUp.nextSource(neededSlot, sources, graceMs, nowMs);
        });
        for (const source of sources) expect(triedSources).toContain(source);
      }),
      propertyRuns(163, 500),
    );
  },
  propertyTimeoutMs,
);

test(
  'memberOf matches only if both the replica ID and the store match',
  async () => {
    const ids = fc.uniqueArray(fc.integer({ min: 1, max: 9 }), { maxLength: 6 });
    const id = fc.integer({ min: 1, max: 9 });
    await fc.assert(
      fc.property(ids, id, id, (memberIds, queriedId, storeOwner) => {
        const members = memberIds.map((memberId) => member(memberId));
        const match = memberOf(group(0, { members }), queriedId, member(storeOwner).store);
        const isMember = queriedId === storeOwner && memberIds.includes(queriedId);
        assert.deepEqual(match, isMember ? member(queriedId) : undefined);
      }),
      propertyRuns(164, 300),
    );
  },
  propertyTimeoutMs,
);
