/** Kills itself before a step of a migration. Arguments: the directory, two stores and the step. */
import { migrate, withSteps } from '../../../../../packages/core/test/migration/scenario.ts';
import { pairIn, type StoreName } from './migration-stores.ts';

const [directory, from, to, step] = process.argv.slice(2) as [string, StoreName, StoreName, string];
await migrate(
  withSteps(pairIn(directory, from, to), (name) => {
    if (name === step) process.kill(process.pid, 'SIGKILL');
  }),
);
