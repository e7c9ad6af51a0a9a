/**
 * Checks that rsl-server accepts the flags and settings of the files in deploy/. The e2e suites
 * `deploy` and `prometheus` run servers with them.
 */
import { printFailure } from '@rsl/server/src/cli/logger.ts';
import { type CliActions, createProgram } from '@rsl/server/src/cli/program.ts';
import { runnableCommandsOf } from 'rsl/src/settings/scopes.ts';
import { afterEach, expect, test, vi } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { deployPath, readDeployFile } from './deployments.ts';

vi.mock('@rsl/server/src/cli/logger.ts');
// The certificates exist only on a member's machine.
vi.mock('rsl/src/common/tls-files.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  readTlsFiles: () => undefined,
}));
afterEach(() => void vi.unstubAllEnvs().clearAllMocks());

/** Parses the arguments without running the command. Returns the command's name. */
async function accept(args: readonly string[], env: Record<string, string> = {}): Promise<string> {
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  const program = createProgram({ start: async () => {} } as unknown as CliActions);
  for (const command of runnableCommandsOf(program)) {
    if (command.name() !== 'start') command.action(() => {});
  }
  await program.parseAsync(args, { from: 'user' });
  // An unknown variable causes only a warning.
  expect(printFailure).not.toHaveBeenCalled();
  return String(program.args[0]);
}

/** Returns the arguments that a line of shell passes to rsl-server. */
const argumentsIn = (line = ''): string[] =>
  /rsl-server ([^']+)/.exec(line)?.[1]?.split(/ +/) ?? [];

test('accepts the commands and the settings for systemd', async () => {
  const unit = readDeployFile('systemd/rsl-server.service').replaceAll('\\\n', '');
  const argumentsOf = (key: string): string[] =>
    argumentsIn(new RegExp(`^${key}=.*`, 'm').exec(unit)?.[0]).map((arg) =>
      arg.replace('/etc/rsl', deployPath('systemd')),
    );
  expect(await accept(argumentsOf('ExecStart'))).toBe('start');
  expect(await accept(argumentsOf('ExecStop'))).toBe('can-stop');
});

test("accepts the image's command with the variables for Compose", async () => {
  const [, command = ''] = /^CMD (.*)/m.exec(readDeployFile('docker/Dockerfile')) ?? [];
  const { services } = parse(readDeployFile('docker/compose.yaml'), { merge: true });
  expect(await accept(JSON.parse(command), services['rsl-1'].environment)).toBe('start');
});

test('accepts the commands and the variables for Kubernetes', async () => {
  const { spec } = parseAllDocuments(readDeployFile('kubernetes/rsl.yaml'))
    .map((document) => document.toJS())
    .find(({ kind }) => kind === 'StatefulSet');
  const [{ args, env, lifecycle }] = spec.template.spec.containers;
  // Only the ID has no literal value.
  const variables = Object.fromEntries(
    (env as { name: string; value?: string }[]).map(({ name, value = '1' }) => [name, value]),
  );
  expect(await accept(args, variables)).toBe('start');
  // A cluster may have only IPv4 or only IPv6.
  for (const name of ['RSL_LISTEN', 'RSL_CLIENT', 'RSL_ADMIN'])
    expect(variables[name]).toMatch(/^\[::\]:\d+$/);
  const preStop = argumentsIn(lifecycle.preStop.exec.command.at(-1));
  expect(await accept(preStop, variables)).toBe('can-stop');
});

test("accepts the archiver's commands and settings", async () => {
  const unit = readDeployFile('systemd/rsl-archiver.service').replaceAll('\\\n', '');
  const start = argumentsIn(/^ExecStart=.*/m.exec(unit)?.[0]);
  const inCheckout = start.map((word) => word.replace('/etc/rsl', deployPath('systemd')));
  expect(await accept(inCheckout)).toBe('backup');

  const statefulSet = parseAllDocuments(readDeployFile('kubernetes/archiver.yaml'))[1]?.toJS();
  const [{ args, env }] = statefulSet.spec.template.spec.containers;
  const variables = (env as { name: string; value: string }[]).map((one) => [one.name, one.value]);
  expect(await accept(args, Object.fromEntries(variables))).toBe('backup');
});
