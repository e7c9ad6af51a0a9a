/**
 * The names that scripts and dashboards rely on: commands, flags, metrics and error codes. Also the
 * operations that the command line of another RSL version asks a node for.
 */
import { histograms, scalars } from '@rsl/admin/src/prometheus/definitions.ts';
import { errorCodes } from '@rsl/core/src/errors/codes.ts';
import { Database } from '@rsl/fixtures/server/database.ts';
import { operations } from '@rsl/node/src/administration/operations.ts';
import { registerServerMetrics } from '@rsl/server/src/admin/server-metrics.ts';
import { type CliActions, createProgram } from '@rsl/server/src/cli/program.ts';
import { addOperatorCommands, createBaseProgram } from 'rsl/src/program.ts';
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

/** Unlike a new format, a new name needs no fixture before it is published. */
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
