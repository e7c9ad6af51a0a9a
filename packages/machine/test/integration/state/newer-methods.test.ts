/** Tests `getOrInsertComputed` and `transfer` on stored values. */
import { errorWith, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { definitionOf, definitionOfCopy, withCopies } from '@rsl/machine/internal';
import { expect, test } from 'vitest';

const bufferOf = (...bytes: number[]): ArrayBuffer => Uint8Array.from(bytes).buffer;
const create = () => ({
  buffer: bufferOf(1),
  bytes: Uint8Array.of(2),
  files: new Map([['a', bufferOf(3)]]),
  parts: [bufferOf(4)],
  signs: new Map([[1, 1]]),
});

const machine = defineMachine({
  state: create,
  commands: {
    grow(state, fails: boolean) {
      state.buffer = state.buffer.transfer(2);
      state.bytes = new Uint8Array(state.bytes.buffer.transfer(2));
      state.files.set('a', (state.files.get('a') as ArrayBuffer).transfer(2));
      state.parts.push((state.parts.pop() as ArrayBuffer).transfer(2));
      if (fails) throw new Error('failed');
    },
    storeDetached(state) {
      const old = state.buffer;
      state.buffer = old.transfer();
      state.parts.push(old);
    },
    nestDetached(state) {
      const old = state.buffer;
      state.buffer = old.transfer();
      state.parts = [old];
    },
    computeForZero: ({ signs }) => signs.getOrInsertComputed(-0, (key) => 1 / key),
    computeWithNumber: ({ signs }) => signs.getOrInsertComputed(1, 5 as never),
  },
  queries: { all: (state) => state },
});

function start(rules: 'copy' | 'earlier-copy') {
  const definition = definitionOfCopy(() => definitionOf(machine), undefined, rules);
  const release = { definition, kind: 'copy' } as const;
  const copies = { own: 'a', ids: ['a'], load: () => release, async store() {} };
  return new Solo(withCopies(machine, copies).create());
}

const detached = errorWith('RSL_UNSUPPORTED_VALUE', 'has a detached buffer');

test('a command can replace a buffer with the result of its `transfer`', async () => {
  const { commands, queries } = start('copy');
  await expect(commands.grow(true)).rejects.toThrow('failed');
  await expect(commands.storeDetached()).rejects.toEqual(detached);
  await expect(commands.nestDetached()).rejects.toEqual(detached);
  expect(await queries.all()).toStrictEqual(create());
  await commands.grow(false);
  expect(await queries.all()).toStrictEqual({
    ...create(),
    buffer: bufferOf(1, 0),
    bytes: Uint8Array.of(2, 0),
    files: new Map([['a', bufferOf(3, 0)]]),
    parts: [bufferOf(4, 0)],
  });
});

test('`getOrInsertComputed` treats its arguments as a plain Map does', async () => {
  const { commands } = start('copy');
  expect(await commands.computeForZero()).toBe(Infinity);
  await expect(commands.computeWithNumber()).rejects.toThrow('needs a function');
});

test('a copy that an earlier version has stored keeps its results', async () => {
  const { commands } = start('earlier-copy');
  await expect(commands.grow(false)).rejects.toEqual(detached);
  expect(await commands.computeForZero()).toBe(-Infinity);
  expect(await commands.computeWithNumber()).toBe(1);
});
