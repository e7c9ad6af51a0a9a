/** Runs `rsl-server inspect`. Exits with 0 if the files are intact, 1 if corrupt, 2 on an error. */
import { formatFailure } from '../cli-common/failure.ts';
import type { InspectActions } from './inspect-command.ts';
import { printLog } from './inspect-log.ts';
import { printSnapshots } from './inspect-snapshots.ts';
import { TextWriter } from './text-writer.ts';

export const inspectActions: InspectActions = {
  inspectLog: (options) => runInspection((output) => printLog(options, output)),
  inspectSnapshots: (options) => runInspection((output) => printSnapshots(options, output)),
};

async function runInspection(
  print: (output: TextWriter) => Promise<{ readonly damageCount: number }>,
): Promise<void> {
  // Exit quietly if the reader of stdout closes the pipe, as `| head` does.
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
