/**
 * The names that scripts and dashboards rely on: commands, flags, metrics and error codes. Also the
 * operations that the command line of another release asks a node for.
 */
import { registerServerMetrics } from '../../../apps/server/src/admin/server-metrics.ts';
import { type CliActions, createProgram } from '../../../apps/server/src/cli/program.ts';
import { Database } from '../../../apps/server/test/database.ts';
import { histograms, scalars } from '../../../packages/admin/src/prometheus/definitions.ts';
import { addOperatorCommands, createBaseProgram } from '../../../packages/cli/src/program.ts';
import { errorCodes } from '../../../packages/core/src/errors/codes.ts';
import { operations } from '../../../packages/node/src/administration/operations.ts';
import { mapValues, type Samples, samplesOf } from './sample.ts';

type Command = ReturnType<typeof createProgram>;

/** Lists each command, and each of its flags and their choices. */
function* listCli(command: Command, parent = ''): Generator<readonly [string, string]> {
  const path = `${parent}${command.name()}`;
  yield [
    path,
    `${command.registeredArguments.filter(({ required }) => required).length} arguments`,
  ];
  for (const { argChoices = [], long, required } of command.options) {
    yield [`${path} ${long}`, required ? 'takes a value' : 'switch'];
    for (const choice of argChoices) yield [`${path} ${long} ${choice}`, 'choice'];
  }
  for (const subcommand of command.commands) yield* listCli(subcommand, `${path} `);
}

/** Lists each operation with its role, and each of its arguments. */
function* listOperations(): Generator<readonly [string, string]> {
  for (const [name, { argNames, role }] of Object.entries(operations)) {
    yield [name, role];
    for (const argName of Object.keys(argNames)) yield [`${name} ${argName}`, 'argument'];
  }
}

/** Maps each `rsl_server_*` metric to its labels. */
function serverMetrics(): Record<string, string> {
  const metrics: Record<string, string> = {};
  const registry = {
    registerMetric({ labelNames, name }: { name: string; labelNames: string[] }) {
      metrics[name] = labelNames.join();
    },
  };
  registerServerMetrics(registry as never, { replica: new Database().replica } as never);
  return metrics;
}

/** Unlike a new format, a new name needs no fixture before its release. */
export const interfaceSamples = (): Samples => ({
  ...samplesOf('CLI', Object.fromEntries(listCli(addOperatorCommands(createBaseProgram('rsl'))))),
  ...samplesOf('CLI', Object.fromEntries(listCli(createProgram({} as CliActions)))),
  ...samplesOf('operation', Object.fromEntries(listOperations())),
  ...samplesOf('metric', {
    ...mapValues(scalars, ({ label = '' }) => label),
    ...Object.fromEntries(Object.values(histograms).map(({ name }) => [name, 'histogram'])),
    ...serverMetrics(),
  }),
  ...samplesOf(
    'error',
    mapValues(errorCodes, ({ outcome }) => outcome),
  ),
});
