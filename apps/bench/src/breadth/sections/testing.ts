/** `testMachine`, which runs a machine in a unit test. */
import { testMachine } from '@rsl/node';
import { countRowsOf } from '../backups.ts';
import { createFilledTable, makeRow, tableDefinition } from '../machines/rows.ts';
import { table } from '../machines/table.ts';
import { fill, patient, start } from '../nodes.ts';
import { PlainSnapshot } from '../plain-snapshot.ts';
import { formatCount, type Section } from '../section.ts';
import { prepared, repeat, repeatSync, throughJson } from '../timing.ts';

export async function run(section: Section): Promise<void> {
  const { commands, queries, state } = tableDefinition;
  const size = section.scaled(10_000);
  const rows = `${formatCount(size)} nested rows`;
  const [tested, plain] = [await testMachine(table), createFilledTable(size)];
  await fill(tested.commands.fill, size);
  await section.measure('testMachine: create (floor: structuredClone of the empty state)', {
    rsl: repeat(() => testMachine(table), { observe: (created) => created.state }),
    floor: repeatSync(() => structuredClone(state())),
  });
  await section.measure(`testMachine: .state of ${rows} (floor: structuredClone)`, {
    rsl: repeatSync(() => tested.state),
    floor: repeatSync(() => structuredClone(plain)),
  });
  await section.measure('testMachine: a query', {
    rsl: repeat((n) => tested.queries.row(n % size)),
    floor: repeat(async (n) => throughJson(queries.row(plain, n % size))),
    expected: plain.rows.get(0),
  });
  await section.measure('testMachine: a command', {
    rsl: repeat((n) => tested.commands.put(makeRow(n % size))),
    floor: repeat(async (n) => commands.put(plain, throughJson(makeRow(n % size)))),
  });

  const snapshot = new PlainSnapshot(section.newPath(), size);
  await section.measure(`testMachine: from a backup of ${rows} (floor: v8.deserialize)`, {
    rsl: prepared(async () => {
      const node = await start(section, table);
      await fill(node.commands.fill, size);
      const { location } = await node.backup(section.newPath(), patient);
      await node.close();
      return repeat(() => countRowsOf(location));
    }),
    floor: repeatSync(() => snapshot.load().rows.size),
  });
}
