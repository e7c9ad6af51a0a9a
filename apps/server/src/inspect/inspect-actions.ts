/** `rsl-server inspect`: 0 if all is well, 1 if there is damage, 2 if it cannot be looked at. */
import { formatFailure } from '../cli/failure.ts';
import type { InspectActions } from './inspect-command.ts';
import { printLog } from './inspect-log.ts';
import { printSnapshots } from './inspect-snapshots.ts';
import { TextWriter } from './text-writer.ts';

export const inspectActions: InspectActions = {
  inspectLog: (given) => printed((output) => printLog(given, output)),
  inspectSnapshots: (given) => printed((output) => printSnapshots(given, output)),
};

async function printed(
  print: (output: TextWriter) => Promise<{ readonly damageCount: number }>,
): Promise<void> {
  // Whoever reads has seen enough, as in `… | head`.
  process.stdout.on('error', () => process.exit(2));
  const output = new TextWriter(process.stdout);
  try {
    const { damageCount } = await print(output);
    await output.flush();
    process.exitCode = damageCount === 0 ? 0 : 1;
  } catch (error) {
    await output.flush();
    process.stderr.write(`${formatFailure(error)}\n`);
    process.exitCode = 2;
  }
}
