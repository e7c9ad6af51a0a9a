/** A command that changes one row of a watched result, until every watch has the new result. */
import { list } from '../machines/list.ts';
import { makeRow, type Row, times } from '../machines/rows.ts';
import { fill, patient, startWithClient } from '../nodes.ts';
import { formatCount, type Section } from '../section.ts';
import { type Meter, repeat, repeatSync } from '../timing.ts';

export async function run(section: Section): Promise<void> {
  const ends = await startWithClient(section, list);
  const size = section.scaled(1_000);
  await fill(ends.node.commands.fill, Math.max(size, 100));

  const update =
    (rowCount: number, watchCount: number, through: 'node' | 'client'): Meter =>
    async (budgetUs) => {
      const open = () => ends[through].watch.first(rowCount, patient)[Symbol.asyncIterator]();
      const watches = times(watchCount, open);
      const next = () => Promise.all(watches.map((watch) => watch.next()));
      await next();
      const change = () => ends.node.commands.increaseFirst(undefined, patient);
      const sample = await repeat(() => Promise.all([next(), change()]), {
        observe: ([updates, total]) =>
          updates.map(
            ({ value }) => (value as Row[])[0]?.total === total && (value as Row[]).length,
          ),
      })(budgetUs);
      await Promise.all(watches.map(async (watch) => watch.return?.()));
      return sample;
    };

  for (const [rowCount, watchCount, through] of [
    [size, 1, 'client'],
    [size, 1, 'node'],
    [100, section.scaled(50), 'client'],
  ] as const) {
    const rows = times(rowCount, makeRow);
    const result = `a result of ${formatCount(rowCount)} rows`;
    await section.measure(`an update of ${result}, ${watchCount} watching, ${through}`, {
      rsl: update(rowCount, watchCount, through),
      floor: repeatSync(() => {
        const json = JSON.stringify(rows);
        return times(watchCount, () => (JSON.parse(json) as Row[]).length);
      }),
    });
  }
}
