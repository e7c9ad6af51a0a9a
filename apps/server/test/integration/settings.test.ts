/** Flags that come from environment variables and from the config file. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { HostPort } from '@rsl/transport-tcp';
import { formatFailure } from 'rsl/internal';
import { exitCodeOf } from 'rsl/src/common/failure.ts';
import { connectOptionsOf, type RemoteFlags } from 'rsl/src/common/remote.ts';
import { listFlagsByScope, runnableCommandsOf } from 'rsl/src/settings/scopes.ts';
import { unknownVariableWarnings, variableNameOf } from 'rsl/src/settings/variables.ts';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { type CliActions, createProgram } from '../../src/cli/program.ts';

vi.mock('../../src/cli/logger.ts');

const directory = mkdtempSync(join(tmpdir(), 'rsl-settings-'));
const path = join(directory, 'rsl.yaml');
const host = 'id: 1\nclient: 127.0.0.1:6401\nlisten: 127.0.0.1:7401\ndata: state\naddress: a:1\n';
const flagsByScope = listFlagsByScope(createProgram({} as CliActions));

afterEach(() => void vi.unstubAllEnvs());
afterAll(() => rmSync(directory, { recursive: true }));

function setVariables(variables: Record<string, string>): void {
  vi.unstubAllEnvs();
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
}

/** Returns the flags that the action receives, or the exit code and the error line. */
async function parse(line: string, file: string, variables = {}): Promise<unknown> {
  writeFileSync(path, file);
  setVariables({ RSL_CONFIG: path, ...variables });
  const program = createProgram({ start: async () => {} } as unknown as CliActions);
  let flags: unknown;
  for (const command of runnableCommandsOf(program)) {
    if (command.name() !== 'start') command.action(() => {});
  }
  program.hook('postAction', (_, command) => {
    flags = command.opts();
  });
  return program.parseAsync(line.split(' '), { from: 'user' }).then(
    () => flags,
    (error: unknown) => `${exitCodeOf(error)} ${formatFailure(error).replaceAll(path, 'FILE')}`,
  );
}

test('a flag overrides a variable, which overrides the file; the narrower scope wins', async () => {
  const file = `${host}window: 1\ncommands: { start: { window: 2 } }`;
  const both = { RSL_WINDOW: '3', RSL_START_WINDOW: '4' };
  expect(await parse('start', `${host}window: 1`)).toMatchObject({ window: 1 });
  expect(await parse('start', file, { RSL_WINDOW: '' })).toMatchObject({ window: 2 });
  expect(await parse('start', file, { RSL_WINDOW: '3' })).toMatchObject({ window: 3 });
  expect(await parse('start', file, both)).toMatchObject({ window: 4 });
  expect(await parse('start --window 5', file, both)).toMatchObject({ window: 5 });
});

test('--config overrides RSL_CONFIG, before or after the command, and may be JSON', async () => {
  const file = '{"address": "a:1", "commands": {"leader": {"timeout": 7}}}';
  for (const line of [`--config ${path} leader transfer`, `leader transfer --config ${path}`]) {
    expect(await parse(line, file, { RSL_CONFIG: '/none' })).toMatchObject({ timeout: 7 });
  }
});

test('values keep their spelling, and false turns a flag off', async () => {
  const file = `${host}group: 007\nrenew-lost-stores: true\nveto: true`;
  const flags = await parse('start', file, { RSL_RENEW_LOST_STORES: 'false' });
  expect(flags).toMatchObject({ group: '007', renewLostStores: false, veto: true });
});

test('a list from one source replaces the list from another', async () => {
  const file = `${host}members: [1=a:1, 2=b:1]\ncommands: { start: { skip-slot: [1, 2] } }`;
  const members = [{ id: 1 }, { id: 2 }];
  const variables = { RSL_START_SKIP_SLOT: '3, 4' };
  expect(await parse('start', file)).toMatchObject({ members, skipSlot: [1, 2] });
  expect(await parse('start', file, variables)).toMatchObject({ skipSlot: [3, 4] });
  expect(await parse('start --skip-slot 5', file, variables)).toMatchObject({ skipSlot: [5] });
});

test('only the paths in the file are relative to the file', async () => {
  expect(await parse('start', `${host}log: nvm:pmem`, { RSL_USERS_FILE: 'users' })).toMatchObject({
    data: join(directory, 'state'),
    log: join(directory, 'pmem'),
    usersFile: 'users',
  });
});

test('a command reaches a wildcard address over loopback, and prefers RSL_PASSWORD', async () => {
  const file = 'address: 0.0.0.0:7401\npassword-file: missing';
  const flags = (await parse('members list', file, { RSL_PASSWORD: 'x' })) as RemoteFlags;
  expect(connectOptionsOf(flags.address[0] as HostPort, flags)).toMatchObject({
    address: '127.0.0.1:7401',
    auth: { password: 'x' },
  });
});

test.for([
  ['members remove 1', 'force', 'RSL_MEMBERS_REMOVE_FORCE'],
  ['start', 'moved', 'RSL_START_MOVED'],
  ['recover --to new', 'yes', 'RSL_RECOVER_YES'],
  ['certs member 1', 'replace', 'RSL_CERTS_MEMBER_REPLACE'],
] as const)('`%s` does not inherit --%s', async ([line, flag, variable]) => {
  const shared = { [variableNameOf('', flag)]: 'true', RSL_MEMBERS_FORCE: 'true' };
  expect(await parse(line, host, shared)).toMatchObject({ [flag]: false });
  expect(await parse(line, `${host}${flag}: true`)).toContain('must be set per command');
  expect(await parse(line, host, { [variable]: 'true' })).toMatchObject({ [flag]: true });
});

test('`recover` does not inherit --accept-mismatch-at', async () => {
  const flags = await parse('recover --to new', host, { RSL_ACCEPT_MISMATCH_AT: '7' });
  expect(flags).toMatchObject({ to: 'new' });
  expect(flags).not.toHaveProperty('acceptMismatchAt');
});

test("a new user does not get the operator's own password", async () => {
  const flags = await parse('users add a --role admin', 'users-file: /u\npassword-file: /mine');
  expect(flags).toEqual({ usersFile: '/u', role: 'admin', replace: false, json: false });
});

test.for([
  ['window: SECRET', {}, 'window in FILE: Expected an integer from 1 to 128'],
  ['', { RSL_TRANSPORT: 'SECRET' }, 'RSL_TRANSPORT: Allowed choices are tcp'],
  ['', { RSL_VETO: 'SECRET' }, 'RSL_VETO: Expected true or false'],
  ['users-file:', {}, 'users-file in FILE: Expected one value'],
  ['group: [a, b]', {}, 'group in FILE: Expected one value'],
  ['logLevel: SECRET', {}, 'logLevel in FILE: unknown key; did you mean log-level?'],
  ['__proto__: SECRET', {}, '__proto__ in FILE: unknown key'],
  ['status: {}', {}, 'name its section commands.status'],
  ['commands: { stats: {} }', {}, 'unknown command; did you mean status?'],
  ['commands: { backup: { window: 1 } }', {}, 'commands.backup.window in FILE: unknown key'],
  ['commands: SECRET', {}, 'commands in FILE: expected a mapping'],
  ['id: SECRET', {}, 'FILE: invalid YAML or JSON (DUPLICATE_KEY in line 6)'],
  ['group: *SECRET', {}, 'FILE: invalid YAML or JSON'],
  ['', { RSL_CONFIG: '/none' }, '(--config is set by RSL_CONFIG)'],
  ['', { RSL_CONFIG: '' }, "'--id <n>' not specified; pass it, set RSL_ID"],
  ['', { RSL_CLIENT: '10.0.0.1:1' }, '(--client is set by RSL_CLIENT)'],
] as const)('the error for %j and %j names the source', async ([text, variables, message]) => {
  const failure = await parse('start', host + text, variables);
  expect(failure).toMatch(/^2 /);
  expect(failure).toContain(message);
  expect(failure).not.toContain('SECRET');
});

test('warns of misspelt variables, but not of those that Kubernetes sets', () => {
  setVariables({
    RSL_TLS_CRT: 'x',
    RSL_YES: 'true',
    RSL_PASSWORD: 'x',
    RSL_PORT: 'tcp://10.0.0.1:6379',
    RSL_ADMIN_SERVICE_HOST: '10.0.0.1',
    RSL_SERVICE_PORT_REDIS: '6379',
    RSL_CLIENT_PORT_6379_TCP_ADDR: '10.0.0.1',
  });
  expect(unknownVariableWarnings(flagsByScope).toSorted()).toEqual([
    'ignoring RSL_TLS_CRT: it matches no flag; did you mean RSL_TLS_CERT?',
    'ignoring RSL_YES: --yes must be set per command, as in RSL_RECOVER_YES',
  ]);
});

test('no variable names two flags', () => {
  const names = [...flagsByScope].flatMap(([scope, flags]) =>
    [...flags].map((flag) => variableNameOf(scope, flag)),
  );
  expect(names).toEqual([...new Set(names)]);
});

test('refuses a config file or a secret that is too large', async () => {
  expect(await parse('start', host + '#'.repeat(2 ** 16))).toMatch(/^2 .*--config: .*64 KiB/);
  const flags = (await parse('status --password-file /dev/zero', host)) as RemoteFlags;
  expect(() => connectOptionsOf(flags.address[0] as HostPort, flags)).toThrow('16 MiB');
});

test('`replay` does not inherit --backup', async () => {
  const flags = await parse('replay', host, { RSL_BACKUP: 'old' });
  expect(flags).toHaveProperty('data');
  expect(flags).not.toHaveProperty('backup');
  expect(await parse('replay', `${host}backup: { to: b }`)).toContain('commands.backup');
});
