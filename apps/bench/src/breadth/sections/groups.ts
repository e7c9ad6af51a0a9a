/** Many groups, each with one member, in one host. */
import { defineMachine, type RslNode, silentLogger, startHost } from '@rsl/node';
import { tableDefinition, times } from '../machines/rows.ts';
import { table } from '../machines/table.ts';
import { zodTable } from '../machines/zod-table.ts';
import { findMembers, patient, thenClose } from '../nodes.ts';
import type { Section } from '../section.ts';
import { type Meter, multiplied, once, repeat } from '../timing.ts';

type Node = RslNode<typeof table>;

export async function run(section: Section): Promise<void> {
  const count = section.scaled(30);
  const add = (node: Node): Promise<number> => node.commands.add(1, patient);

  /** Gives `measure` a function that starts the groups in a new host, each with one command. */
  const inHost =
    (machine: typeof table, measure: (start: () => Promise<Node[]>) => Promise<Meter>): Meter =>
    async (budgetUs) => {
      const [members, dataDir] = [await findMembers(1), section.newPath()];
      const host = await startHost({ id: 1, members, dataDir, logger: silentLogger });
      const startOne = async (i: number): Promise<Node> => {
        const node = await host.startNode({ group: `group-${i}`, machine });
        await node.createGroup(patient);
        await add(node);
        return node;
      };
      const meter = await measure(() => Promise.all(times(count, startOne)));
      return thenClose(host, meter(budgetUs));
    };

  const startGroups = (machine: typeof table): Meter =>
    inHost(machine, async (start) => {
      const meter = once(start, (nodes) => Promise.all(nodes.map(add)));
      return multiplied(1 / count, meter);
    });
  for (const [name, machine] of [
    ['without zod', table],
    ['with zod', zodTable],
  ] as const)
    await section.measure(`start a group, one of ${count}, ${name} (floor: without a module)`, {
      rsl: startGroups(machine),
      floor: startGroups(defineMachine(tableDefinition)),
    });

  const callGroups = (usedCount: number, rounds: number): Meter =>
    inHost(table, async (start) => {
      const nodes = await start();
      return repeat((n) => add(nodes[n % usedCount] as Node), { width: count, rounds });
    });
  await section.measure(`a command to each of ${count} groups (floor: as many to one group)`, {
    rsl: callGroups(count, /* rounds */ 40),
    floor: callGroups(1, /* rounds */ 4),
  });
}
