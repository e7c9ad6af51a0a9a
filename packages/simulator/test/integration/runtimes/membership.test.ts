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

  test.each([
    ['an old leader', old],
    ['a leader on their runtime', next],
  ])('covers a command that comes at the last moment, under %s', async (_, leader) => {
    const options = { observers: 2, runtimes: [leader, old, old, next, next] };
    const edit = { promote: [4, 5], remove: [2, 3] };
    // Runs are repeatable, so a first one shows when the change takes effect.
    let changeMs = 0;
    await runScript(options, async (s) => {
      const changed = change(s, edit);
      for (; s.group.voters.includes(s.group.member(2)); changeMs += 1) await s.wait(1);
      await s.finish(changed);
    });
    await runScript(options, async (s) => {
      const changed = change(s, edit);
      await s.wait(changeMs - 12);
      await s.finish(s.callers.append(s.on(2), 'computed'));
      await s.finish(changed);
    });
  });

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
