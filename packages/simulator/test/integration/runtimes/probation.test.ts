/**
 * Schedules that need a probation after a restart. Each schedule ends with the checks
 * of a seed: the group recovers, and its history has every answer.
 */
import { describe, expect, test } from 'vitest';
import { snapshotDirectory } from '../../../src/nodes/data-directory.ts';
import { next, old, runScript, type ScriptedGroup } from './scripted-group.ts';

describe('a majority that crashes before recording an answer, and changes its runtime', () => {
  async function answerAndCrash(s: ScriptedGroup) {
    await s.append(1, 'computed');
    s.kill(2, 3);
    await s.wait(10);
  }

  /** The leader has recorded the slot, but stays down for longer than a probation waits. */
  async function outlastLeader(s: ScriptedGroup, followers = [2, 3]) {
    s.kill(1, ...followers);
    await s.wait(10);
    await s.start(next, ...followers);
    await s.wait(7_000);
    await s.start(old, 1);
  }

  test.each(['inline', 'thread'] as const)('outvotes nobody, and answers nothing (%s)', (mode) =>
    runScript({ mode }, async (s) => {
      await answerAndCrash(s);
      await s.start(next, 2, 3);
      await s.finish(s.callers.query(s.on(2), 'linearizable'));
    }),
  );

  test('outvotes nobody if it has no records that name its previous runtime', () =>
    runScript({ isUnused: true }, async (s) => {
      await answerAndCrash(s);
      await s.start(next, 2, 3);
      await s.finish(s.callers.query(s.on(2), 'linearizable'));
    }));

  test('stays on probation if it restarts again', () =>
    runScript({}, async (s) => {
      await answerAndCrash(s);
      await s.start(next, 2, 3);
      await s.wait(700);
      await s.close(2, 3);
      await s.start(next, 2, 3);
    }));

  test.each([false, true])('saves no snapshot of that slot (without records: %s)', (isUnused) =>
    runScript({ isUnused, node: { snapshots: { everySlots: 5 } } }, async (s) => {
      await answerAndCrash(s);
      await s.start(next, 2, 3);
      for (let i = 0; i < 30; i += 1) {
        void s.callers.append(s.on(1), 'plain');
        await s.wait(20);
      }
      await s.close(2, 3);
      await s.start(old, 2, 3);
    }),
  );

  test('backs up its state when no quorum agrees', () =>
    runScript({}, async (s) => {
      await answerAndCrash(s);
      await s.start(next, 2);
      await s.wait(4_000);
      expect(s.group.member(2).host.disk.find(`${snapshotDirectory}/diverged`)).toBeDefined();
      await s.start(old, 3);
    }));

  test('waits for the member that has answered, if that is cut off for a while', () =>
    runScript({}, async (s) => {
      await answerAndCrash(s);
      s.cutOff(1, 2_500);
      await s.start(next, 2, 3);
      await s.finish(s.callers.query(s.on(2), 'linearizable'));
    }));

  test('does not outvote an observer that has answered', () =>
    runScript({ observers: 1 }, async (s) => {
      await s.append(4, 'computed');
      await outlastLeader(s);
    }));

  test('does not outvote a member that has answered while it awaits its renewal', () =>
    runScript({ voters: 5, node: { renewsLostStores: false } }, async (s) => {
      s.kill(5);
      s.group.member(5).wipe();
      await s.start(old, 5);
      await s.append(5, 'plain');
      await s.wait(600);
      await s.append(5, 'computed');
      await outlastLeader(s, [2, 3, 4]);
    }));

  test('makes canStop refuse the member that has answered', () =>
    runScript({ mode: 'thread' }, async (s) => {
      await answerAndCrash(s);
      await s.start(next, 2, 3);
      // They vote, but have yet to execute the slot and show the difference.
      for (const id of [2, 3]) s.group.member(id).running?.pause(3_500);
      await s.wait(400);
      const { canStop } = await s.finish(s.call(1, ({ replica }) => replica.canStop()));
      if (!canStop) return;
      await s.close(1);
      await s.wait(7_000);
      await s.start(old, 1);
    }));
});

test('a probation that the others confirm ends, although the group is idle and a member down', () =>
  runScript({ observers: 1, runtimes: [next, next, old, next] }, async (s) => {
    await s.close(3, 4);
    await s.start(next, 3);
    await s.append(3, 'plain');
    await s.wait(7_000);
    const verdict = await s.finish(s.call(1, ({ replica }) => replica.canStop()));
    expect(verdict).toMatchObject({ canStop: true });
    await s.start(next, 4);
  }));
