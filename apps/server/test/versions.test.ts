/** Application versions of commands and snapshots. The tests pretend that some commands are new. */
import { bundleOf, Database, stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import type { RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { applicationVersion } from '../src/state/application-version.ts';
import { stateCommandById, stateCommands } from '../src/state-commands/state-commands.ts';
import { ServerUnderTest } from './server-under-test.ts';

let server: ServerUnderTest;
let client: RedisClient;

beforeEach(async () => {
  server = await ServerUnderTest.start();
  client = await server.client();
});

afterEach(async () => {
  vi.restoreAllMocks();
  await server.close();
});

function introduceInVersion2(name: string): void {
  vi.spyOn(stateCommandNamed(name), 'version', 'get').mockReturnValue(2);
}

/** Surrounds the bundle with other bytes, as in a batch. */
const versionOf = (bundle: Iterable<number>): number | undefined => {
  const bytes = Uint8Array.of(9, ...bundle, 9);
  return server.machine.commandVersion(bytes, 1, bytes.length - 1);
};

test('no command needs a higher version than the server supports', () => {
  for (const { name, version } of stateCommands) {
    expect(version, name).toBeLessThanOrEqual(applicationVersion);
  }
});

test('no command is added to version 1, which the tables of commands use by default', () => {
  expect(stateCommandById.filter((command) => command?.version === 1)).toHaveLength(179);
});

test('a bundle needs the highest version of its commands, including those in a transaction', () => {
  introduceInVersion2('decr');
  expect(versionOf(bundleOf('SET a 1', ['INCR a', 'GET a']))).toBe(1);
  expect(versionOf(bundleOf('SET a 1', 'DECR a', 'GET a'))).toBe(2);
  expect(versionOf(bundleOf('SET a 1', ['INCR a', 'DECR a', 'GET a'], 'GET a'))).toBe(2);
});

test('a bundle with an unknown command has no version', () => {
  expect(versionOf([...bundleOf('SET a 1'), 1, 255])).toBeUndefined();
  // A transaction with one command, which is unknown or is another transaction.
  expect(versionOf([2, 5, 1, 0, 1, 1, 255])).toBeUndefined();
  expect(versionOf([2, 7, 1, 0, 1, 3, 1, 0, 0])).toBeUndefined();
});

test('a truncated bundle or transaction is refused before it is proposed', () => {
  for (const bytes of [[], [2, 5], [2, 3, 1, 0, 9]]) {
    expect(() => versionOf(bytes)).toThrow('unexpected end of data');
  }
});

test('a command that is too new fails alone, until the group has its version', async () => {
  introduceInVersion2('decr');
  const pipeline = () =>
    client.pipeline(['INCR', 'a'], ['DECR', 'a'], ['DECR', 'a'], ['INCR', 'a'], ['INCR', 'a']);
  const tooNew = respError('RSL_VERSION_NOT_ACTIVE too new');
  expect(await pipeline()).toEqual([1, tooNew, tooNew, 2, 3]);

  // The server has not executed a slot of version 2 yet, and must not refuse the command itself.
  server.replica.version = 2;
  expect(await pipeline()).toEqual([4, 3, 2, 3, 4]);
  server.replica.calls.length = 0;
  await pipeline();
  expect(server.replica.calls).toEqual(['propose']);
});

test('a transaction with a command that is too new fails alone and has no effect', async () => {
  introduceInVersion2('decr');
  const transaction = [['MULTI'], ['INCR', 'a'], ['DECR', 'b'], ['EXEC']];
  const replies = await client.pipeline(['INCR', 'a'], ...transaction, ['INCR', 'a']);
  expect(replies.slice(-2)).toEqual([respError('RSL_VERSION_NOT_ACTIVE too new'), 2]);
});

test('a read that is too new fails alone', async () => {
  introduceInVersion2('strlen');
  expect(await client.pipeline(['STRLEN', 'a'], ['GET', 'a'])).toEqual([
    respError(
      "RSL_VERSION_NOT_ACTIVE 'strlen' needs application version 2, but the group runs version " +
        '1; retry once every voter has been upgraded',
    ),
    null,
  ]);
});

test('a server refuses a snapshot that was saved in a later version', async () => {
  async function* saveInVersion(version: number): AsyncGenerator<Uint8Array> {
    yield* new Database().machine.save(version);
  }
  await expect(server.machine.load(saveInVersion(applicationVersion + 1))).rejects.toThrow(
    `application version ${applicationVersion + 1}, but this server supports only`,
  );
});

test('INFO shows the versions and the alarms', async () => {
  expect(await client.call('INFO', 'rsl')).toContain('rsl_alarms:0\r\n');
  server.replica.alarms = [{ kind: 'clock-skew', member: 2, message: 'correct that clock' }];
  const info = await client.call('INFO', 'rsl');
  expect(info).toContain('rsl_server_application_version:1\r\nrsl_group_application_version:1');
  expect(info).toContain('connected=1,application_version=1');
  expect(info).toContain('rsl_alarm_0:kind=clock-skew,member=2,message=correct that clock\r\n');
});
