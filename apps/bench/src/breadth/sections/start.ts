/** The start of a process and of a node. The times omit the child process of esbuild. */
import { defineMachine, type RslNode } from '@rsl/node';
import { makeRow, type Row, tableDefinition, times } from '../machines/rows.ts';
import { table } from '../machines/table.ts';
import { zodTable, zodTableUrl } from '../machines/zod-table.ts';
import { patient, putRows, start, thenClose } from '../nodes.ts';
import { moduleScript, quote, script } from '../programs.ts';
import { formatCount, type Section } from '../section.ts';
import { type Meter, once, prepared, repeat, repeatSync } from '../timing.ts';

export async function run(section: Section): Promise<void> {
  await section.measure('a process that imports @rsl/node (floor: an empty process)', {
    rsl: moduleScript(section, "import { connect } from '@rsl/node'; console.log(typeof connect)"),
    floor: script(section, "console.log('function')"),
  });
  const addInProcess = (dataDir: string): Meter =>
    moduleScript(
      section,
      `import { silentLogger as logger, startNode } from '@rsl/node';
      import { zodTable as machine } from ${quote(zodTableUrl)};
      const node = await startNode({ machine, dataDir: ${quote(dataDir)}, logger });
      console.log(String(await node.commands.add(1)));
      await node.close();`,
    );
  const floor = moduleScript(section, "import 'zod'; console.log('1')");
  const titleOf = (data: string): string =>
    `a process to its first command, ${data} (floor: a process that imports zod)`;
  await section.measure(titleOf('new data'), { rsl: addInProcess(section.newPath()), floor });
  const add = addInProcess(section.newPath());
  await section.measure(titleOf('unchanged code'), {
    rsl: prepared(() => add(0).then(() => add)),
    floor,
    expected: '2',
  });

  const startAndClose = (machine: typeof table): Meter =>
    repeat(async () => addAndClose(await start(section, machine)));
  await section.measure('startNode and close, again in one process (floor: without a module)', {
    rsl: startAndClose(zodTable),
    floor: startAndClose(defineMachine(tableDefinition)),
  });

  const count = section.scaled(50_000);
  const lines = times(count, (id) => JSON.stringify(makeRow(id)));
  const log = `a log of ${formatCount(count)} commands`;
  await section.measure(`restart with ${log} (floor: replaying JSON lines)`, {
    rsl: prepared(() => prepareRestart(section, count)),
    floor: repeatSync(() => {
      const state = tableDefinition.state();
      for (const line of lines) tableDefinition.commands.put(state, JSON.parse(line) as Row);
      return state.rows.size;
    }),
  });
}

const addAndClose = (node: RslNode<typeof table>): Promise<number> =>
  thenClose(node, node.commands.add(1, patient));

async function prepareRestart(section: Section, count: number): Promise<Meter> {
  const dataDir = section.newPath();
  const node = await start(section, table, { dataDir });
  await putRows(node.commands.put, { from: 0, before: count });
  await node.close();
  return once(async () => {
    const { queries } = await start(section, table, { dataDir });
    return queries.size(undefined, patient);
  });
}
