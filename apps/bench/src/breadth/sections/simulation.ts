/** `simulateMachine`, which runs a machine on a simulated group with faults. */
import { makeRow } from '../machines/rows.ts';
import { table } from '../machines/table.ts';
import { start } from '../nodes.ts';
import { importOptional } from '../optional-packages.ts';
import type { Section } from '../section.ts';
import { once, prepared, repeat } from '../timing.ts';

export async function run(section: Section): Promise<void> {
  const name = '@rsl/simulator';
  const { simulateMachine } = await importOptional(name, () => import('@rsl/simulator'));
  let sizeMax = 0;
  const simulate = () =>
    simulateMachine(table, {
      seed: 1,
      command: (random) => ({ name: 'put', args: makeRow(random.nextInt(100)) }),
      invariant: ({ rows }) => (sizeMax = Math.max(sizeMax, rows.size)) <= 100,
    });
  await section.measure('simulateMachine: one seed (floor: 150 commands on a node)', {
    rsl: once(simulate, () => sizeMax > 0),
    floor: prepared(async () => {
      const { commands } = await start(section, table);
      return repeat(async () => {
        for (let i = 0; i < 150; i += 1) await commands.add(1);
      });
    }),
    expected: true,
  });
}
