/** A node without a state joins a group whose code was changed in a way that no release covers. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { CounterStore } from '@rsl/fixtures/node/counter-store.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { defineMachine, onDisk } from '@rsl/machine';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startNode } from '../../src/index.ts';

const three = [1, 2, 3];

/**
 * With this limit, the log marks each slot as decided at once. Otherwise a quick restart would find
 * the snapshot ahead of that mark and truncate the log, which leaves a joiner no choice.
 */
const limits = { slotsInFlightMax: 1 };

/** `add` multiplies its argument by `factor`, which stands for the behavior of a package. */
const counter = (factor: number, isOnDisk: boolean) =>
  defineMachine({
    state: isOnDisk ? onDisk<CounterStore>() : () => ({ total: 0 }) as CounterStore,
    commands: { add: (state, amount: number) => (state.total += factor * amount) },
    queries: { total: (state) => state.total },
  });

describe.each(['memory', 'disk'])('with the state in %s', (place) => {
  /** Adds 5, saves snapshots, and restarts all nodes with a handler that doubles its argument. */
  async function deployEditedHandler() {
    const group = await TestGroup.create(4);
    const fileOf = (id: number): string => join(group.folder, `state-${id}`);
    async function start(id: number, factor: number) {
      const node = await startNode({
        ...group.options(id, [...three, id]),
        machine: counter(factor, place === 'disk'),
        ...(place === 'disk' && { store: () => new CounterStore(fileOf(id)) }),
        limits,
      });
      onTestFinished(() => node.close());
      return node;
    }
    const startAll = (factor: number) =>
      Promise.all([start(1, factor), start(2, factor), start(3, factor)]);
    const old = await startAll(1);
    await old[0].createGroup();
    await old[0].commands.add(5, patiently);
    for (const node of old) {
      expect(await node.queries.total(undefined, patiently)).toBe(5);
      await node.snapshots.saveNow();
    }
    await Promise.all(old.map((node) => node.close()));
    const nodes = await startAll(2);
    expect(await nodes[0].queries.total(undefined, patiently)).toBe(5);
    expect(nodes[0].status().firstSlot).toBe(1);
    return { group, nodes, start, fileOf };
  }

  test.each(['voter', 'observer'] as const)(
    'a new %s gets the state of the group',
    async (role) => {
      const { group, nodes, start } = await deployEditedHandler();
      const joiner = await start(4, 2);
      await nodes[0].members.add(group.members(4), { role, ...patiently });
      expect(await joiner.queries.total(undefined, patiently)).toBe(5);
      expect(await joiner.commands.add(1, patiently)).toBe(7);
    },
  );

  test('a wiped node gets the state of the group', async () => {
    const { group, nodes, start, fileOf } = await deployEditedHandler();
    await nodes[2].close();
    rmSync(group.dataDir(3), { recursive: true });
    rmSync(fileOf(3), { force: true });
    const wiped = await start(3, 2);
    expect(await wiped.queries.total(undefined, patiently)).toBe(5);
  });
});
