/** Tests `createSnapshot` and `rewriteSnapshot` with bytes, and their errors. */
import { defineMachine } from '@rsl/machine';
import { MemorySnapshotDisk } from '@rsl/testing';
import { expect, test } from 'vitest';
import { fileSnapshots } from '../../src/index.ts';
import { inspectSnapshots } from '../../src/inspect/index.ts';
import { createSnapshot, rewriteSnapshot } from '../../src/offline/index.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { ServiceFixture } from '../service-fixture.ts';
import { createPortContext, createTempDirectory } from '../store-fixture.ts';

const newTarget = () => ({ to: createTempDirectory(), group: createPortContext().group });

async function load(directory: string): Promise<object> {
  const options = { store: fileSnapshots(directory), group: undefined };
  const fixture = await new ServiceFixture(new KeyValueMachine()).start(
    new MemorySnapshotDisk(),
    options,
  );
  await fixture.close();
  const { executedThrough: slot, timeMs } = fixture.standalone.state;
  return { slot, timeMs, entries: fixture.machine.entries };
}

test('a byte-level state machine loads created and rewritten snapshots', async () => {
  const [created, rewritten] = [newTarget(), newTarget()];
  function* data(): Generator<Uint8Array> {
    const reused = Buffer.from('a=1\n');
    yield reused;
    reused.write('b=2\n');
    yield reused;
  }
  await createSnapshot({ ...created, data: data(), timeMs: 5 });
  await rewriteSnapshot({
    ...rewritten,
    backup: created.to,
    slot: 40,
    async *transform(chunks) {
      yield* chunks;
      yield Buffer.from('c=3');
    },
  });
  expect(await load(created.to)).toEqual({ slot: 1, timeMs: 5, entries: ['a=1', 'b=2'] });
  expect(await load(rewritten.to)).toEqual({ slot: 40, timeMs: 5, entries: ['a=1', 'b=2', 'c=3'] });
});

test('invalid content leaves no snapshot behind', async () => {
  const machine = defineMachine({ state: () => ({ value: 0 as unknown }), commands: {} });
  const edit = (state: { value: unknown }) => void (state.value = () => {});
  for (const [content, message] of [
    [{ machine, edit }, 'state.value is a function'],
    [{ machine, edit, version: 2 }, 'version: expected an integer from 1 to 1'],
    [{ machine, edit: (state: object) => ({ ...state, value: 1 }) }, 'edit: returned a new state'],
    [{ machine }, 'edit: expected a function'],
    [{ machine, edit, data: [] }, 'pass either data, or machine and edit'],
    [{}, 'pass either data, or machine and edit'],
    [{ data: 'text' }, 'expected bytes'],
    [{ data: [], slot: 0 }, 'slot: expected an integer from 1'],
  ] as const) {
    const target = newTarget();
    await expect(createSnapshot({ ...target, ...content } as never)).rejects.toThrow(message);
    expect((await inspectSnapshots(target.to).catch(() => undefined))?.snapshots ?? []).toEqual([]);
  }
});
