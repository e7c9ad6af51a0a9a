/** Large arguments and results. Their sizes do not scale, because an argument's size is limited. */
import { randomBytes } from 'node:crypto';
import v8 from 'node:v8';
import { valueStore, rowsSchema } from '../machines/value-store.ts';
import { makeRow, type Row, times } from '../machines/rows.ts';
import { type NodeWithClient, patient, startWithClient } from '../nodes.ts';
import type { Section } from '../section.ts';
import { type Meter, prepared, repeat, repeatSync, throughJson } from '../timing.ts';

interface Value {
  readonly name: string;
  readonly value: unknown;
  /** How many calls run at the same time. */
  readonly width: number;
  readonly through?: 'node' | 'client';
}

type Ends = NodeWithClient<typeof valueStore>;

const makeTree = (depth: number): unknown =>
  depth === 0
    ? 'leaf'
    : { id: depth, title: `level ${depth}`, children: times(3, () => makeTree(depth - 1)) };

export async function run(section: Section): Promise<void> {
  const ends = await startWithClient(section, valueStore);
  const rows: Value[] = [
    { name: '1 kB of rows', value: times(12, makeRow), width: 64 },
    { name: '30 kB of rows', value: times(350, makeRow), width: 4 },
    { name: '30 kB of rows', value: times(350, makeRow), width: 4, through: 'node' },
    { name: '400 kB of rows', value: times(4_600, makeRow), width: 1 },
  ];
  const others: Value[] = [
    { name: '20 kB tree', value: makeTree(6), width: 4 },
    { name: '50,000 numbers', value: times(50_000, (i) => 1.5 * i), width: 1 },
    { name: '1 MB string', value: 'x'.repeat(1e6), width: 1 },
  ];
  for (const value of [...rows, ...others]) await storeAndRead(section, ends, value);
  for (const value of rows) await passRows(section, ends, value);

  const hashes = times(1_000, () => randomBytes(32));
  const title = 'store 1,000 Buffers of 32 bytes, client (floor: v8.serialize and deserialize)';
  await section.measure(title, {
    rsl: storing(ends, 1, () => ends.client.commands.keep(hashes, patient)),
    floor: repeatSync(() => v8.deserialize(v8.serialize(hashes))),
    expected: hashes,
  });
}

/** The result is the value that `store` has left in the state. */
const storing = ({ node }: Ends, width: number, store: () => Promise<unknown>): Meter =>
  prepared(async () => {
    await node.commands.keep(null, patient);
    return repeat(store, { width, observe: () => node.queries.kept(undefined, patient) });
  });

async function storeAndRead(section: Section, ends: Ends, given: Value): Promise<void> {
  const { name, through = 'client', value, width } = given;
  const { commands, queries } = ends[through];
  const floor = repeatSync(() => throughJson(value));
  await section.measure(`store ${name}, ${through}`, {
    rsl: storing(ends, width, () => commands.keep(value, patient)),
    floor,
  });
  const read = repeat(() => queries.kept(undefined, patient), { width, observe: (kept) => kept });
  await section.measure(`read back ${name}, ${through}`, {
    rsl: prepared(() => commands.keep(value, patient).then(() => read)),
    floor,
  });
}

async function passRows(section: Section, ends: Ends, given: Value): Promise<void> {
  const { name, through = 'client', width } = given;
  const { commands } = ends[through];
  const rows = given.value as Row[];
  await section.measure(`store ${name} with a zod schema, ${through}`, {
    rsl: storing(ends, width, () => commands.keepRows(rows, patient)),
    floor: repeatSync(() => rowsSchema.parse(throughJson(rows))),
  });
  await section.measure(`pass ${name} without storing it, ${through}`, {
    rsl: repeat(() => commands.count(rows, patient), { width }),
    floor: repeatSync(() => throughJson(rows).length),
  });
  await section.measure(`echo ${name}, ${through}`, {
    rsl: repeat(() => commands.echo(rows, patient), { width }),
    floor: repeatSync(() => throughJson(throughJson(rows))),
  });
}
