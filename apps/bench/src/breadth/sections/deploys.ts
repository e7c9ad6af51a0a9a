/** Restarts each member with new code, until all run it. The time is that of all members. */
import type { RslNode } from '@rsl/node';
import { waitFor } from '../../wait-for.ts';
import { convertToCents, times } from '../machines/rows.ts';
import { migratedTable, redeployedTable, table } from '../machines/table.ts';
import { fill, findMembers, patient, start, startGroup } from '../nodes.ts';
import { PlainSnapshot } from '../plain-snapshot.ts';
import { formatCount, type Section } from '../section.ts';
import { type Meter, once, prepared, repeatSync } from '../timing.ts';

type Node = RslNode<typeof table>;

export async function run(section: Section): Promise<void> {
  const size = section.scaled(30_000);
  const plain = new PlainSnapshot(section.newPath(), size);
  for (const [name, memberCount] of [
    ['restart', 1],
    ['rolling deploy on 3 members', 3],
  ] as const)
    for (const [change, machine, migrate] of [
      ['new code', redeployedTable, undefined],
      ['a migration', migratedTable, convertToCents],
    ] as const) {
      const loadPlain = (): unknown => {
        const state = plain.load();
        migrate?.(state);
        return state.rows.get(size - 1);
      };
      const floor = `v8.deserialize${migrate === undefined ? '' : ' and the loop'} for each member`;
      const rows = `${formatCount(size)} nested rows`;
      await section.measure(`${name} with ${change}, ${rows} (floor: ${floor})`, {
        rsl: prepared(() => prepareDeploy(section, machine, { memberCount, size })),
        floor: repeatSync(() => times(memberCount, loadPlain)),
      });
    }
}

/** The meter's result is the last row of each member. */
async function prepareDeploy(
  section: Section,
  machine: typeof table,
  { memberCount, size }: { readonly memberCount: number; readonly size: number },
): Promise<Meter> {
  const members = await findMembers(memberCount);
  const dataDirs = times(memberCount, () => section.newPath());
  const optionsOf = (id: number) => ({ id, members, dataDir: dataDirs[id - 1] as string });
  const nodes = await startGroup(section, table, members, optionsOf);
  await fill((nodes[0] as Node).commands.fill, size);
  const catchUp = (node: Node) => node.queries.size(undefined, patient);
  for (const node of nodes) await catchUp(node).then(() => node.snapshots.saveNow());
  const previous = nodes[0]?.status().release?.active;
  const hasSwitched = (node: Node): boolean => {
    const { active, own } = node.status().release ?? {};
    return active === own && active !== previous;
  };
  const deploy = async (): Promise<void> => {
    for (const [i, node] of nodes.entries()) {
      await node.close();
      await catchUp((nodes[i] = await start(section, machine, optionsOf(node.id))));
    }
    await waitFor('the switch to the new release', () => nodes.every(hasSwitched));
  };
  return once(deploy, async () => {
    const lastRows = await Promise.all(nodes.map(({ queries }) => queries.row(size - 1, patient)));
    await Promise.all(nodes.map((node) => node.close()));
    return lastRows;
  });
}
