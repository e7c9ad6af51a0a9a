/** The child process that runs one section of `rsl-bench breadth`. */
import { makeRow, times } from './machines/rows.ts';
import { table } from './machines/table.ts';
import { patient, startWithClient } from './nodes.ts';
import { MissingPackageError } from './optional-packages.ts';
import type { Outcome } from './outcome.ts';
import { sectionLoaders, type SectionName } from './section-list.ts';
import { Section, type SectionSettings } from './section.ts';

export const sectionFunctions = {
  /** Prints each outcome as it arrives. The parent then kills this process, with its nodes. */
  async run(settings: SectionSettings): Promise<Outcome[]> {
    const section = new Section(settings);
    try {
      const { run } = await sectionLoaders[settings.name as SectionName]();
      if (!settings.isSmall) await warmUp(section);
      await run(section);
    } catch (error) {
      const title = settings.name;
      if (error instanceof MissingPackageError)
        section.report({ kind: 'skipped', title, reason: error.message });
      else section.report({ kind: 'failed', title, reason: String(error) });
    }
    return section.outcomes;
  },
};

export type SectionProcess = typeof sectionFunctions;

/** Lets V8 optimize the code that all calls share, as on a node that has run for a while. */
async function warmUp(section: Section): Promise<void> {
  const { client, close, node } = await startWithClient(section, table);
  for (let round = 0; round < 24; round += 1) {
    const { commands, queries } = round % 2 === 0 ? client : node;
    await Promise.all(times(500, (id) => commands.put(makeRow(id), patient)));
    await Promise.all(times(500, (id) => queries.row(id, patient)));
    for (let id = 0; id < 10; id += 1)
      await Promise.all([commands.add(1, patient), queries.row(id, patient)]);
  }
  await close();
}
