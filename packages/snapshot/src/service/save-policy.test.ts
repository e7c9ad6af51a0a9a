/** Tests for when a snapshot is due, and for staggering saves across members. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type SavePolicyOptions, SavePolicy } from './save-policy.ts';

const disabled: SavePolicyOptions = {
  everyBytes: 0,
  everyExecutionMs: 0,
  everyMs: 0,
  everySlots: 0,
  followersOnly: false,
};
const createPolicy = (options: Partial<SavePolicyOptions>): SavePolicy =>
  new SavePolicy({ ...disabled, ...options });

/** Executes one slot of `bytes` per millisecond. Returns the slots at which a save was due. */
function collectSaves(policy: SavePolicy, slots: number, bytes = 10): number[] {
  const saves: number[] = [];
  for (let slot = 1; slot <= slots; slot += 1) {
    policy.onExecuted(slot, bytes, 1_000 + slot, /* executionMs */ slot);
    if (!policy.isDue) continue;
    policy.restartIntervals(slot, 1_000 + slot);
    saves.push(slot);
  }
  return saves;
}

describe('save triggers', () => {
  test('never saves if all triggers are disabled', () => {
    expect(collectSaves(createPolicy({}), 1_000)).toEqual([]);
  });

  test('saves at the configured interval of slots, bytes or leader time', () => {
    expect(collectSaves(createPolicy({ everySlots: 30 }), 100)).toEqual([30, 60, 90]);
    expect(collectSaves(createPolicy({ everyBytes: 250 }), 100)).toEqual([25, 50, 75, 100]);
    expect(collectSaves(createPolicy({ everyMs: 40 }), 100)).toEqual([40, 80]);
    expect(collectSaves(createPolicy({ everySlots: 30, everyBytes: 250 }), 60)).toEqual([
      25, 30, 55, 60,
    ]);
  });

  test('ignores leader time before the first executed slot', () => {
    const policy = createPolicy({ everyMs: 1_000 });
    policy.onExecuted(1, 1, 1_700_000_000_500, 0);
    expect(policy.isDue).toBe(false);
    policy.onExecuted(2, 1, 1_700_000_001_000, 0);
    expect(policy.isDue).toBe(true);
  });

  test('a save stays due until it happens', () => {
    const policy = createPolicy({ everySlots: 10 });
    for (const slot of [10, 11, 12]) {
      policy.onExecuted(slot, 1, slot, 0);
      expect(policy.isDue).toBe(true);
    }
    policy.restartIntervals(12, 12);
    expect(policy.isDue).toBe(false);
  });

  test('counts intervals from a loaded snapshot, not from the first slot', () => {
    const policy = createPolicy({ everySlots: 100, everyMs: 100 });
    policy.restartIntervals(1_050, 5_050);
    policy.onExecuted(1_051, 1, 5_051, 0);
    expect(policy.isDue).toBe(false);
    policy.onExecuted(1_100, 1, 5_099, 0);
    expect(policy.isDue).toBe(true);
  });

  test('a missing snapshot makes a save due immediately, unless saving is paused', () => {
    const policy = createPolicy({});
    policy.markSnapshotMissing();
    expect(policy.isDue).toBe(true);
    policy.setPaused(true);
    expect(policy.isDue).toBe(false);
    policy.setPaused(false);
    policy.restartIntervals(1, 1);
    expect(policy.isDue).toBe(false);
  });

  test('a peer that needs a snapshot makes a save due, even if saving is paused', () => {
    const policy = createPolicy({});
    policy.setPaused(true);
    policy.markNeededByPeer();
    expect(policy.isDue).toBe(true);
  });

  test('with followersOnly, a leader skips saves only if it has followers', () => {
    const policy = createPolicy({ everySlots: 1, followersOnly: true });
    policy.onExecuted(1, 1, 1, 0);
    policy.setLeader(true);
    expect(policy.isDue).toBe(true);
    policy.stagger(0, 3);
    expect(policy.isDue).toBe(false);
    policy.setLeader(false);
    expect(policy.isDue).toBe(true);
  });
});

describe('the trigger on execution time', () => {
  const savesAfter = (...durationsMs: number[]): number[] => {
    const policy = createPolicy({ everyExecutionMs: 100 });
    for (const ms of durationsMs) policy.onSnapshotDuration(ms);
    return collectSaves(policy, 4_000).slice(0, 2);
  };

  test('keeps its interval while saves are fast', () => {
    expect(savesAfter()).toEqual([100, 200]);
    expect(savesAfter(25)).toEqual([100, 200]);
  });

  test('leaves slow saves at most a quarter of the time', () => {
    expect(savesAfter(150)).toEqual([600, 1_200]);
    expect(savesAfter(500, 500)).toEqual([2_000, 4_000]);
  });

  test('recovers from a pause of the process during a save', () => {
    const dayMs = 86_400_000;
    expect(savesAfter(dayMs)).toEqual([800, 1_600]);
    expect(savesAfter(dayMs, 1)).toEqual([100, 200]);
  });

  test('stays disabled after a slow save', () => {
    const policy = createPolicy({});
    policy.onSnapshotDuration(10);
    expect(collectSaves(policy, 1_000)).toEqual([]);
  });
});

describe('staggering', () => {
  const members = fc.integer({ min: 1, max: 9 });
  const everySlots = fc.integer({ min: 9, max: 200 });
  const everyBytes = fc.integer({ min: 200, max: 2_000 });

  test('no two members save at the same slot, and none waits over an interval', async () => {
    const check = (count: number, interval: number): void => {
      const savesByMember = Array.from({ length: count }, (_, index) => {
        const policy = createPolicy({ everySlots: interval });
        policy.stagger(index, count);
        return collectSaves(policy, 1_000);
      });
      const slots = savesByMember.flat();
      expect(new Set(slots).size).toBe(slots.length);
      for (const saves of savesByMember) {
        const gaps = saves.map((slot, i) => slot - (saves[i - 1] ?? 0));
        expect(Math.max(...gaps)).toBeLessThanOrEqual(interval);
      }
    };
    await fc.assert(fc.property(members, everySlots, check));
  });

  test('saves by byte count are staggered too, starting with the first', async () => {
    const check = (count: number, interval: number): void => {
      const savesByMember = Array.from({ length: count }, (_, index) => {
        const policy = createPolicy({ everyBytes: interval });
        policy.stagger(index, count);
        return collectSaves(policy, 500, 1);
      });
      const slots = savesByMember.flat();
      expect(new Set(slots).size).toBe(slots.length);
      for (const saves of savesByMember) {
        const gaps = saves.map((slot, i) => slot - (saves[i - 1] ?? 0));
        expect(Math.max(0, ...gaps)).toBeLessThanOrEqual(interval);
      }
    };
    await fc.assert(fc.property(members, everyBytes, check));
  });
});

test.runIf(CONTRACTS)('policy-1: the member index is within the member count', () => {
  expect(() => createPolicy({}).stagger(3, 3)).toThrow('policy-1');
});
