/** One skip repairs three nodes, whatever callers retry and whichever member comes later. */
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import type { Machine, RslNode } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';

/** A stack overflow stops a node as an endless loop does, but takes no time. */
const source = `import { defineMachine, timer } from '@rsl/node';
  const countBoxes = (items, size) => (items <= 0 ? 0 : 1 + countBoxes(items - size, size));
  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({ count: 0 }),
    timers: { pack: timer() },
    commands: {
      add: (state) => (state.count += 1),
      pack: (_, { size }) => countBoxes(4, size),
      packLater: (_, parcel, { timers }) => void timers.after(0).pack(parcel),
    },
    queries: { count: ({ count }) => count },
  });`;

type Call = (argument?: unknown, options?: object) => Promise<unknown>;
type Parcels = Machine<unknown, Record<'add' | 'pack' | 'packLater', Call>, { count: Call }>;

const ids = [1, 2, 3];
const polling = { timeout: patiently.timeoutMs };

test('only the guilty handler stays blocked, also on members that join or restart', async () => {
  const { machine } = await new TestApp().deploy(source);
  const group = await TestGroup.create(4);
  onTestFinished(() => void (process.exitCode = undefined));
  const nodeOf = (id: number) => group.node(id) as unknown as RslNode<Parcels>;
  const failures: string[] = [];
  async function start(id: number, members: number[], options = {}): Promise<void> {
    await group.start(id, members, { machine, ...options } as never);
    nodeOf(id).on('error', ({ message }) => void failures.push(message));
  }
  await start(1, ids);
  await Promise.all([start(2, ids), start(3, ids), nodeOf(1).createGroup()]);
  await nodeOf(1).commands.add(undefined, patiently);
  // The first call of a burst goes alone, and the others share a multicall.
  const { commands } = nodeOf(1);
  const burst = [commands.add(), commands.add(), commands.pack({ id: 0, size: 0 }), commands.add()];
  void Promise.allSettled(burst);
  await expect.poll(() => failures.join(), polling).toMatch(/slot \d+/);
  const slot = Number(/slot (\d+)/.exec(failures.join())?.[1]);
  await group.stop(...ids);
  failures.length = 0;
  await Promise.all(ids.map((id) => start(id, ids, { skip: [slot] })));

  async function expectRepaired(id: number): Promise<void> {
    const { commands, queries } = nodeOf(id);
    await expect.poll(() => commands.add(), polling).toBeTypeOf('number');
    for (let parcel = 1; parcel <= 3; parcel += 1) {
      const refusal = await commands.pack({ id: parcel, size: 0 }, patiently).catch((e) => e.code);
      expect(refusal).toBe('RSL_SLOT_SKIPPED');
      await commands.packLater({ id: parcel, size: 0 }, patiently);
    }
    expect(await commands.add(undefined, patiently)).toBe(
      await queries.count(undefined, patiently),
    );
    expect([nodeOf(id).status().skippedSlots, failures]).toEqual([[slot], []]);
  }
  await expectRepaired(1);

  // Neither start names the slot, and there is no snapshot, so both members pass it in the log.
  await start(4, [...ids, 4]);
  await nodeOf(1).members.add(group.members(4), patiently);
  await expectRepaired(4);
  await group.stop(2);
  await start(2, ids);
  await expectRepaired(2);
});
