/** Takes a supervised group through a slot that stops it: one `rsl skip`, and a deploy of the fix. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@rsl/client';
import { silentLogger } from '@rsl/core';
import type { SupervisedGroup } from '@rsl/fixtures/node/supervised-group.ts';
import { expect, onTestFinished } from 'vitest';

/** `pack` calls `work(n)` from work.js, directly or in a timer. `add` is innocent. */
export const machineSource = `
  import { defineMachine, timer } from '@rsl/node';
  import { work } from './work.js';
  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({ added: [], packed: 0 }),
    timers: { packLater: timer() },
    commands: {
      add: (state, n) => state.added.push(n),
      pack: (state, n) => (work(n), ++state.packed),
      schedule: (state, n, { timers }) => void timers.after(0).packLater(n),
      packLater: (state, n) => (work(n), ++state.packed),
    },
    queries: { added: (state) => state.added, packed: (state) => state.packed },
  });`;

export const fixedWork = 'export function work(n) {}';

type Calls = Record<string, (argument?: unknown, options?: object) => Promise<unknown>>;

export function connectTo({ members }: SupervisedGroup) {
  const client = connect({ addresses: Object.values(members), logger: silentLogger });
  onTestFinished(() => client.close());
  return client as unknown as Record<'commands' | 'queries', Required<Calls>>;
}

/** Repeats `call` until the returned function is called. That resolves with its results. */
export function keepCalling<T>(call: (attempt: number) => Promise<T>): () => Promise<T[]> {
  const [results, state] = [[] as T[], { isStopped: false }];
  const calling = (async () => {
    for (let attempt = 0; !state.isStopped; attempt += 1) {
      await call(attempt).then(
        (result) => results.push(result),
        () => {},
      );
      await sleep(20);
    }
    return results;
  })();
  onTestFinished(() => void (state.isStopped = true));
  return () => ((state.isStopped = true), calling);
}

export async function skipAndDeploy(group: SupervisedGroup, handler: 'pack' | 'packLater') {
  const { commands, queries } = connectTo(group);
  const call = (name: string, argument?: unknown) =>
    (commands[name] as Calls[string])(argument, { timeoutMs: 2_000 });
  const poll = (read: () => Promise<unknown>) => expect.poll(read, { timeout: 60_000 });
  await poll(() => call('pack', 0)).toBe(1);
  const stopAdding = keepCalling((n) => call('add', n).then(() => n));
  const stopRetrying = keepCalling(() => call(handler === 'pack' ? 'pack' : 'schedule', 1));

  await Promise.any(group.ids.map((id) => group.pollOutput(id).toContain('slot-stuck')));
  const status = () => group.rsl('status').catch((error: { stdout: string }) => error);
  await poll(async () => (await status()).stdout).toMatch(RegExp(`in ${handler}\\b[^]*rsl skip`));
  const { stdout } = await group.rsl('skip');
  expect(stdout).toContain(`those of ${handler} until a deploy`);

  await poll(() => call('add', -1)).toBeTypeOf('number');
  const startCounts = { ...group.startCounts };
  if (handler === 'pack')
    await expect(call('pack', 1)).rejects.toMatchObject({ code: 'RSL_SLOT_SKIPPED' });
  await stopRetrying();
  group.app.write({ 'work.js': fixedWork });
  await group.deploy();
  await poll(() => call('pack', 1)).toBeTypeOf('number');
  const acknowledged = await stopAdding();
  expect(await queries['added']?.()).toEqual(expect.arrayContaining(acknowledged));
  // A member may have been in its last attempt during the skip.
  for (const id of group.ids)
    expect(group.startCounts[id]).toBeLessThan((startCounts[id] ?? 0) + 3);
  return queries;
}
