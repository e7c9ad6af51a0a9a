/** Implements `rsl status`. */
import { printLine, printToStderr } from '../common/output.ts';
import { askEndpoint, compareAnswers } from './group-report.ts';
import { guardPassword } from './non-members.ts';
import type { StatusOptions } from './status-command.ts';
import { formatStatus } from './status-table.ts';

export async function printStatus(options: StatusOptions): Promise<void> {
  const { client, json, timeout } = options;
  const addresses = await guardPassword(client, 1_000 * timeout);
  const answers = addresses.map((address) => askEndpoint(address, 1_000 * timeout));
  const report = compareAnswers(await Promise.all(answers));
  const { disagreements, endpoints, exitCode, shown } = report;
  process.exitCode = exitCode;
  if (json) {
    // Replace the status's verdict by the one from new evidence, which the exit code reflects.
    const { overview, status } = shown ?? {};
    const document = { ...status, health: overview?.health, overview, endpoints, disagreements };
    printLine(JSON.stringify(document, null, 2));
  } else if (shown !== undefined) printLine(formatStatus(shown.overview, report));
  if (shown !== undefined) return;
  // No server answered.
  for (const result of endpoints) {
    if ('error' in result) printToStderr(`rsl-server: ${result.endpoint}: ${result.error}`);
  }
}
