/**
 * Schedules in which a member must hold its answers. Each schedule ends with the checks
 * of a seed: the group recovers, and its history has every answer.
 */
import { describe, expect, test } from 'vitest';
import { next, old, runScript } from './scripted-group.ts';

describe('a member that will be outvoted', () => {
  const leaderDiffers = { runtimes: [next, old, old] };

  test.each(['inline', 'thread'] as const)('returns no result (%s)', (mode) =>
    runScript({ ...leaderDiffers, mode }, async (s) => {
      await s.finish(s.callers.append(s.on(1), 'computed'));
    }),
  );

  test.each([
    ['linearizable', 'local'],
    ['atLeast', 'local'],
    ['linearizable', 'remote'],
  ] as const)('answers no %s query of a %s caller', (kind, place) =>
    runScript(leaderDiffers, async (s) => {
      const caller = place === 'local' ? s.on(1) : s.clientOf(1);
      await s.finish(s.callers.query(caller, kind));
      await s.append(2, 'computed');
      void s.callers.query(caller, kind);
    }),
  );

  test('yields no value to a watch', () =>
    runScript(leaderDiffers, async (s) => {
      s.callers.watch(s.on(1));
      await s.wait(200);
      await s.append(2, 'computed');
    }));

  test('runs no effect', () =>
    runScript(leaderDiffers, async (s) => {
      await s.finish(s.callers.append(s.on(2), 'computed', true));
    }));

  test('answers nothing after a restart, while it has no contact with a quorum', () =>
    runScript(leaderDiffers, async (s) => {
      await s.append(2, 'computed');
      s.cutOff(1, 2_000);
      await s.close(1);
      await s.start(next, 1);
      await s.finish(s.callers.query(s.on(1), 'atLeast'));
    }));

  test('goes on holding a result when the others move to its runtime', () =>
    runScript({ runtimes: [old, old, next] }, async (s) => {
      void s.callers.append(s.on(3), 'computed');
      await s.wait(5);
      s.cutOff(3, 300);
      await s.append(2, 'plain');
      await s.saveSnapshots(1, 2);
      await s.close(2, 1);
      await s.start(next, 1, 2);
    }));

  test.each([1, 2])('trusts no slot that ran elsewhere while it was down (%i restarts)', (count) =>
    runScript({ runtimes: [old, old, next] }, async (s) => {
      await s.close(3);
      await s.append(2, 'computed');
      await s.saveSnapshots(1, 2);
      for (let i = 0; i < count; i += 1) {
        await s.close(2, 1);
        await s.start(next, 1, 2);
        await s.wait(6_000);
        await s.append(2, 'plain');
      }
      await s.start(next, 3);
      void s.callers.query(s.on(3), 'atLeast');
    }),
  );
});

test('a held result survives a power loss of its quorum, and a start on another runtime', () =>
  runScript({ runtimes: [next, next, old] }, async (s) => {
    s.setDiskLatency(20, 1, 2);
    await s.append(1, 'computed');
    for (const id of [1, 2]) s.group.member(id).losePower();
    await s.start(old, 1, 2);
  }));

test('a voter replays a slot that it has confirmed before any peer can send it a snapshot', () =>
  runScript({ runtimes: [old, old, next] }, async (s) => {
    await s.append(1, 'plain');
    await s.append(1, 'computed');
    s.kill(1, 2, 3);
    await s.start(next, 2);
    expect(s.group.member(2).failure?.code).toBe('RSL_REPLAY_MISMATCH');
    await s.start(old, 1, 3);
  }));

test('while runtimes differ, canStop keeps a quorum that executes', () =>
  runScript({ runtimes: [old, old, next], mode: 'thread' }, async (s) => {
    // The engine's thread goes on voting.
    s.group.member(3).running?.pause(12_000);
    await s.append(1, 'plain');
    await s.wait(5_000);
    const { canStop } = await s.finish(s.call(2, ({ replica }) => replica.canStop()));
    if (canStop) await s.close(2);
    await s.append(1, 'plain');
    if (canStop) await s.start(old, 2);
    s.group.member(3).running?.pause(0);
  }));

test('after a change of runtime, an observer answers with a link to the leader alone', () =>
  runScript({ observers: 1 }, async (s) => {
    for (const id of [1, 2, 3, 4]) {
      await s.close(id);
      await s.start(next, id);
      await s.wait(1_000);
      await s.append(id, 'plain');
    }
    await s.lead(1);
    await s.close(4);
    const { network, world } = s.group;
    const observer = s.group.member(4).host;
    for (const { host } of [s.group.member(2), s.group.member(3)])
      for (const link of [network.link(observer, host), network.link(host, observer)])
        link.cutUntilMs = world.nowMs + 10_000;
    await s.start(next, 4);
    await s.wait(6_000);
    await s.append(4, 'plain');
  }));
