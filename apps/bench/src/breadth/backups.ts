/** Reads the backups that operations have written, to check their results. */
import { testMachine } from '@rsl/node';
import { table } from './machines/table.ts';

export async function countRowsOf(backup: string): Promise<number> {
  return (await testMachine(table, { backup })).queries.size();
}
