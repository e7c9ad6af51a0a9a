/** The bytes of heap that a stored row takes. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { testMachine } from '@rsl/node';
import { list } from '../machines/list.ts';
import { createFilledTable, makeRow, times } from '../machines/rows.ts';
import { table } from '../machines/table.ts';
import { fill } from '../nodes.ts';
import { formatCount, type Section } from '../section.ts';
import type { Meter } from '../timing.ts';

function heapBytes(): number {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  // One collection can leave garbage behind that only the next one frees.
  for (let i = 0; i < 2; i += 1) collectGarbage();
  return process.memoryUsage().heapUsed;
}

/** `build` returns a function that reads the rows, and so keeps them reachable. */
const bytesPerRow =
  (count: number, build: () => Promise<() => unknown>): Meter =>
  async () => {
    const before = heapBytes();
    const read = await build();
    return { cost: (heapBytes() - before) / count, result: await read() };
  };

export async function run(section: Section): Promise<void> {
  const count = section.scaled(100_000);
  const [testedList, testedTable] = [await testMachine(list), await testMachine(table)];
  await section.measure(`a row in an array of ${formatCount(count)}`, {
    unit: 'bytes',
    rsl: bytesPerRow(count, async () => {
      await fill(testedList.commands.fill, count);
      return () => testedList.state.rows.length;
    }),
    floor: bytesPerRow(count, async () => {
      const rows = times(count, makeRow);
      return () => rows.length;
    }),
  });
  await section.measure(`a nested row in a Map of ${formatCount(count)}`, {
    unit: 'bytes',
    rsl: bytesPerRow(count, async () => {
      await fill(testedTable.commands.fill, count);
      return () => testedTable.queries.size();
    }),
    floor: bytesPerRow(count, async () => {
      const { rows } = createFilledTable(count);
      return () => rows.size;
    }),
  });
}
