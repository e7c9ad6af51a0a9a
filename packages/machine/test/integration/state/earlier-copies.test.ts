/** Tests that a copy which an earlier version has stored keeps its results and checksums. */
import { runInThisContext } from 'node:vm';
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { definitionOf, definitionOfCopy, withCopies } from '@rsl/machine/internal';
import { expect, test } from 'vitest';

/** The name of the script tells a copy's reads from those of a logger. */
const write: (state: object, logs: boolean) => void = runInThisContext(
  '(state, logs) => void (logs && JSON.stringify(state), (state.last.n += 1))',
  { filename: 'rsl-release-a.js' },
);

const machine = defineMachine({
  state() {
    const shared = { n: 0 };
    return { first: shared, last: shared, tags: new Set(['x']) };
  },
  commands: {
    add: ({ tags }) => [Set.prototype.add.call(tags, 'y').size, Set.prototype.has.call(tags, 'x')],
    write,
  },
});

test.each([
  ['earlier-copy', [1, false], 2],
  ['copy', [2, true], 1],
] as const)('the views follow the rules `%s`', async (rules, results, checksumCount) => {
  const definition = definitionOfCopy(() => definitionOf(machine), undefined, rules);
  const release = { definition, kind: 'copy' } as const;
  const copies = { own: 'a', ids: ['a'], load: () => release, async store() {} };
  const solo = new Solo(withCopies(machine, copies).create());
  expect(await solo.commands.add()).toEqual(results);
  const checksums = new Set();
  for (const logs of [false, true]) {
    const { commands, machine: instance } = new Solo(withCopies(machine, copies).create());
    await commands.write(logs);
    checksums.add(instance.releases.slotChecksum);
  }
  expect(checksums.size).toBe(checksumCount);
});
