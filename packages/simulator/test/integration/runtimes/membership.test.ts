/**
 * Schedules in which a membership change must wait. Each schedule ends with the checks
 * of a seed: the group recovers, and its history has every answer.
 */
import { describe, expect, test } from 'vitest';
import { addressesOf } from '../../../src/runtimes/runtime-group.ts';
import { next, old, runScript, type ScriptedGroup } from './scripted-group.ts';

describe('a change that gives new members on another runtime the majority', () => {
  async function startJoiners(s: ScriptedGroup) {
    const joiners = [s.group.addNode(next), s.group.addNode(next)];
    await s.start(next, 4, 5);
    return addressesOf(joiners);
  }

  const change = (s: ScriptedGroup, edit: object) =>
    s.call(1, ({ members }) => members.change(edit, { timeoutMs: 3_000 })).catch(String);

  test('does not let them outvote an earlier answer', () =>
    runScript({}, async (s) => {
      await s.append(1, 'computed');
      await s.finish(change(s, { add: await startJoiners(s), remove: [2, 3] }));
    }));

  test.each([0, 20, 40, 80, 160])('covers a command that comes %i ms later', (delayMs) =>
    runScript({ observers: 2, runtimes: [old, old, old, next, next] }, async (s) => {
      s.setDiskLatency(40, 4, 5);
      await s.append(1, 'plain');
      const changed = change(s, { promote: [4, 5], remove: [2, 3] });
      await s.wait(delayMs);
      await s.finish(s.callers.append(s.on(1), 'computed'));
      await s.finish(changed);
    }),
  );

  test.each([0, 1, 2, 4])('does not let a leader on that runtime escape (%i ms)', (delayMs) =>
    runScript({ observers: 2, runtimes: [next, old, old, next, next] }, async (s) => {
      const changed = change(s, { promote: [4, 5], remove: [2, 3] });
      await s.wait(delayMs);
      await s.finish(s.callers.append(s.on(2), 'computed'));
      await s.finish(changed);
    }),
  );

  test('completes under constant load', () =>
    runScript({}, async (s) => {
      const add = await startJoiners(s);
      s.group.network.latencyMs = () => 3;
      let isLoaded = true;
      const load = () => {
        void s.callers.append(s.on(1), 'plain');
        if (isLoaded) s.group.world.schedule(5, load);
      };
      load();
      const result = await s.finish(change(s, { add, remove: [2, 3] }));
      isLoaded = false;
      expect(result).toMatchObject({ configuration: 2 });
    }));
});
