/** Passwords and roles on the Redis port, and the limits on clients that have not authenticated. */
import { createUsers, hashPassword } from '@rsl/client';
import { encodeRequest, type RedisClient } from '@rsl/fixtures/server/redis-client.ts';
import { respError } from '@rsl/fixtures/server/resp-reader.ts';
import { textCodec } from '@rsl/server/codec';
import { afterEach, expect, test } from 'vitest';
import { Args } from '../src/args.ts';
import type { ClientLimits } from '../src/client-limits.ts';
import { KeyValueMachine } from '../src/key-value-machine.ts';
import { RefusalLog } from '../src/security/refusal-log.ts';
import { allCommands } from '../src/server-commands/command-table.ts';
import { requiredRoleOf } from '../src/server-commands/command-types.ts';
import { recordingLogger } from './recording-logger.ts';
import { ServerUnderTest } from './server-under-test.ts';

const password = 'sesame-é';
/** `RedisClient` sends one byte per character. */
const secret = Buffer.from(password).toString('latin1');
const hash = await hashPassword(password, { cost: 10 });
const usersFile = `default read-write ${hash}\nreader read-only ${hash}\nroot admin ${hash}\n`;

const noAuth = respError('NOAUTH Authentication required.');
const wrongPass = respError('WRONGPASS invalid username-password pair or user is disabled.');
const errorLike = (pattern: RegExp): unknown => ({ text: expect.stringMatching(pattern) });

let server: ServerUnderTest | undefined;
afterEach(() => server?.close());

async function start(limits: Partial<ClientLimits> = {}) {
  const [users, logger] = [createUsers(usersFile), recordingLogger()];
  // Only the test of the deadline may depend on it.
  const allLimits = { guestMsMax: 600_000, ...limits };
  const started = (server = await ServerUnderTest.start(allLimits, undefined, { users, logger }));
  const logIn = async (name: string): Promise<RedisClient> => {
    const client = await started.client();
    expect(await client.call('AUTH', name, secret)).toBe('OK');
    return client;
  };
  const { keyspace } = started.machine;
  return { connect: () => started.client(), keyspace, lines: logger.lines, logIn, users };
}

test('without a password, a client can only authenticate or leave', async () => {
  const { connect, keyspace } = await start();
  const client = await connect();
  const others = allCommands.all.filter(
    ({ name }) => !/^(auth|hello|quit|reset|rsl.member-ids)$/.test(name),
  );
  for (const { arity, name } of others) {
    const args = Array.from({ length: Math.abs(arity) - 1 }, () => '1');
    // One connection may send only a few commands before it authenticates.
    const guest = await connect();
    expect(await guest.call(name, ...args), name).toEqual(
      name === 'exec' ? errorLike(/^EXECABORT .*NOAUTH/) : noAuth,
    );
    guest.close();
  }
  expect(await client.call('NOSUCH', 'x')).toEqual(noAuth);
  expect(await client.call('HELLO', 3)).toEqual(errorLike(/^NOAUTH HELLO must be/));
  expect(keyspace.size).toBe(0);
});

test('commands that are pipelined behind AUTH wait for it, whatever their size', async () => {
  const { connect } = await start();
  const value = 'x'.repeat(200_000);
  const client = await connect();
  expect(
    await client.pipeline(
      ['AUTH', secret],
      ['SET', 'k', value],
      ['STRLEN', 'k'],
      ['ACL', 'WHOAMI'],
    ),
  ).toEqual(['OK', 'OK', value.length, 'default']);
  expect(
    await client.pipeline(['DEL', 'k'], ['AUTH', 'reader', secret], ['DEL', 'k'], ['GET', 'k']),
  ).toEqual([1, 'OK', errorLike(/^NOPERM/), null]);
});

test('a client that has closed its side still gets the replies after AUTH', async () => {
  const client = await (await start()).connect();
  client.socket.end(Buffer.concat([encodeRequest('AUTH', secret), encodeRequest('INCR', 'n')]));
  expect(await client.replies(3)).toEqual(['OK', 1, undefined]);
});

test('a wrong password is logged and changes nothing', async () => {
  const { connect, keyspace, lines, logIn } = await start();
  const client = await connect();
  expect(
    await client.pipeline(
      ['AUTH', 'root', 'wrong'],
      ['AUTH', 'nobody', secret],
      ['HELLO', 3, 'AUTH', 'root', 'wrong', 'SETNAME', 'name'],
      ['SET', 'k', 'v'],
    ),
  ).toEqual([wrongPass, wrongPass, wrongPass, noAuth]);
  expect(keyspace.size).toBe(0);
  expect(lines.filter(({ event }) => event === 'wrong-password')).toHaveLength(3);
  const reader = await logIn('reader');
  expect(await reader.call('HELLO', 3, 'AUTH', 'root', 'x', 'SETNAME', 'name')).toEqual(wrongPass);
  expect(await reader.call('CLIENT', 'INFO')).toMatch(/ name= .* user=reader resp=2 /);
});

test('HELLO sets the user, the name and the protocol, and RESET undoes it', async () => {
  const client = await (await start()).connect();
  const hello = await client.call('HELLO', 3, 'SETNAME', 'app', 'AUTH', 'root', secret);
  expect((hello as Map<string, unknown>).get('proto')).toBe(3);
  expect(await client.call('CLIENT', 'INFO')).toMatch(/ name=app .* user=root resp=3 /);
  expect(
    await client.pipeline(['MULTI'], ['RESET'], ['GET', 'k'], ['AUTH', secret], ['EXEC']),
  ).toEqual(['OK', 'RESET', noAuth, 'OK', respError('ERR EXEC without MULTI')]);
  expect(await client.call('CLIENT', 'INFO')).toMatch(/ name= .* user=default resp=2 /);
});

test.each([
  ['reader', 'SET k v'],
  ['reader', 'EXPIRE k 1'],
  ...['FLUSHALL', 'CONFIG GET port', 'CLIENT list', 'CLIENT KILL USER root', 'SAVE', 'BGSAVE'].map(
    (command) => ['default', command],
  ),
])('the user %s may not run %s, even in a transaction', async (user = '', command = '') => {
  const { keyspace, lines, logIn } = await start();
  await (await logIn('root')).call('SET', 'other', 'v');
  const words = command.split(' ');
  const noPerm = errorLike(/^NOPERM this user has no permissions to run the '.*' command/);
  expect(await (await logIn(user)).pipeline(words, ['MULTI'], words, ['EXEC'])).toEqual([
    noPerm,
    'OK',
    noPerm,
    errorLike(/^EXECABORT/),
  ]);
  expect(keyspace.size).toBe(1);
  expect(lines[0]).toMatchObject({ event: 'missing-role', user, command: words[0]?.toLowerCase() });
});

test('every command that COMMAND flags as admin needs that role', () => {
  for (const command of allCommands.all.filter(({ flags }) => flags.includes('admin'))) {
    expect(requiredRoleOf(command, new Args()), command.name).toBe('admin');
  }
});

test('a read-only user can read, also in a transaction', async () => {
  const reader = await (await start()).logIn('reader');
  expect(await reader.pipeline(['TTL', 'k'], ['MULTI'], ['GET', 'k'], ['EXEC'])).toEqual([
    -2,
    'OK',
    'QUEUED',
    [null],
  ]);
});

test('a command of a session client needs the highest role of its parts', () => {
  const machine = new KeyValueMachine(1_000);
  const roleOf = (command: Parameters<typeof textCodec.encodeCommand>[0]): string =>
    machine.commandRole(textCodec.encodeCommand(command));
  expect(roleOf(['GET', 'k'])).toBe('read-only');
  expect(roleOf(['INCR', 'k'])).toBe('read-write');
  expect(roleOf(['FLUSHALL'])).toBe('admin');
  expect(roleOf({ multi: [['GET', 'k'], ['FLUSHALL'], ['INCR', 'k']] })).toBe('admin');
});

test('no reply or log line repeats a password', async () => {
  const { connect, lines, logIn } = await start();
  const mistakes = [
    ['AUTH', secret, 'root'],
    ['AUTH', 'root', 'two', secret],
    ['AUHT', 'root', secret],
    ['HELLO', 3, secret],
    ['HELLO', 3, 'AUTH', 'root', 'two', secret],
    ['ACL', 'SETUSER', 'root', `>${secret}`],
    ['CONFIG', 'SET', 'requirepass', secret],
  ];
  const guestReplies = await (await connect()).pipeline([secret], ...mistakes);
  const replies = await (await logIn('root')).pipeline(...mistakes, ['CLIENT', 'LIST'], ['INFO']);
  expect(JSON.stringify([guestReplies, replies, lines])).not.toContain('sesame');
});

test('removing a user, or CLIENT KILL, closes only the connections of that user', async () => {
  const { keyspace, logIn, users } = await start();
  const [writer, reader, root] = [
    await logIn('default'),
    await logIn('reader'),
    await logIn('root'),
  ];
  await writer.pipeline(['MULTI'], ['SET', 'k', 'v']);
  users.reload(usersFile.replace(/^default.*/, ''));
  expect(await writer.call('EXEC')).toBeUndefined();
  expect(keyspace.size).toBe(0);
  expect(await reader.call('PING')).toBe('PONG');
  expect(await root.call('CLIENT', 'KILL', 'USER', 'reader')).toBe(1);
  await reader.waitForClose();
});

test.each([
  ['a long argument', '*2\r\n$4\r\nAUTH\r\n$5000\r\n'],
  ['many arguments', '*17\r\n$4\r\nAUTH\r\n$1\r\n'],
  ['a long line', 'x'.repeat(5_000)],
  ['many empty lines', '\r\n'.repeat(3_000)],
  ['many commands', `${'RESET\n'.repeat(200)}PING\n`],
])('a client that sends %s before it authenticates is disconnected', async (_, bytes) => {
  const { connect, lines } = await start();
  const client = await connect();
  client.send(bytes);
  let reply = await client.reply();
  while (reply === 'RESET') reply = await client.reply();
  expect(reply).toEqual(errorLike(/^ERR Protocol error: .* before authentication$/));
  await client.waitForClose();
  expect(lines).toMatchObject([{ event: 'unauthenticated-client-closed' }]);
});

test('a client that does not authenticate in time is disconnected', async () => {
  const { connect, lines } = await start({ guestMsMax: 1 });
  await (await connect()).waitForClose();
  expect(lines).toMatchObject([{ reason: 'it did not authenticate within 1 ms' }]);
});

test('clients that have not authenticated cannot crowd out the others', async () => {
  const { connect, logIn } = await start({ connectionsMax: 2, guestsMax: 3 });
  const first = await logIn('root');
  const idle = [await connect(), await connect(), await connect()];
  const second = await logIn('root');
  expect(await second.call('INFO')).toContain('rsl_closed_guests:1');
  await idle[0]?.waitForClose();
  expect([await first.call('PING'), await second.call('PING')]).toEqual(['PONG', 'PONG']);
  const full = respError('ERR max number of clients reached');
  expect(await idle[1]?.pipeline(['AUTH', secret], ['PING'])).toEqual([full, undefined]);
  expect(await second.call('RESET')).toBe('RESET');
  expect(await idle[2]?.call('AUTH', secret)).toBe('OK');
});

test('a flood of refusals is logged at a limited rate, and counted', () => {
  const logger = recordingLogger();
  const log = new RefusalLog(logger);
  for (let i = 0; i < 100; i++) log.add('wrong-password', {}, i);
  log.add('missing-role', {}, 100);
  log.add('wrong-password', {}, 10_000);
  expect(logger.lines).toHaveLength(22);
  expect(logger.lines.at(-1)).toMatchObject({ suppressed: 80 });
  expect(log.counts).toEqual({ 'wrong-password': 101, 'missing-role': 1 });
});
