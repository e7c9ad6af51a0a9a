/** Failing commands: each gets one error reply, and every replica records the same errors. */
import { DivergedError } from '@rsl/core';
import { bundleOf, Database, stateCommandNamed } from '@rsl/fixtures/server/database.ts';
import { encodeRequest } from '@rsl/fixtures/server/redis-client.ts';
import { respError, RespReader } from '@rsl/fixtures/server/resp-reader.ts';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServerUnderTest } from '../server-under-test.ts';

const exception = new RangeError('Invalid array length');
const exceptionReply =
  '-RSL_COMMAND_EXCEPTION the command failed with RangeError, and may have had a partial effect; ' +
  'see the server log\r\n';

/** Makes a command throw in the middle of its reply. */
function breakCommand(name: string, thrown = exception): void {
  const spy = vi.spyOn(stateCommandNamed(name), 'execute').mockImplementation((_, __, reply) => {
    reply.array(2);
    reply.bulk('x'.repeat(100_000));
    throw thrown;
  });
  onTestFinished(() => spy.mockRestore());
}

async function startServer(): Promise<ServerUnderTest> {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  return server;
}

test('an exception replaces the reply of its command, and undoes its transaction', () => {
  breakCommand('lpop');
  const { replica } = new Database();
  const bundle = bundleOf('INCR a', 'LPOP l', ['INCR a', 'LPOP l', 'INCR a'], 'INCR a');
  expect(String(replica.executeNow(bundle))).toBe(`:1\r\n${exceptionReply}${exceptionReply}:2\r\n`);
  expect(replica.recordedErrors.map((error) => error.exception)).toEqual([exception, exception]);
});

test.each([[['LPOP l']], [[['INCR a', 'LPOP l']]], [['EVAL redis.pcall("lpop","l") 0']]])(
  'a stack overflow in a write stops the replica: %j',
  (commands) => {
    const overflow = new RangeError('Maximum call stack size exceeded');
    breakCommand('lpop', overflow);
    expect(() => new Database().replica.executeNow(bundleOf(...commands))).toThrow(overflow);
  },
);

test('every error is recorded, whether or not the result is wanted', () => {
  breakCommand('lpop');
  const bundle = bundleOf('SET a x', 'INCR a', ['LLEN a', 'LPOP a'], 'GET');
  const [wanted, unwanted] = [true, false].map((wantsResults) => {
    const { replica } = Database.inUse();
    replica.wantsResults = wantsResults;
    replica.executeNow(Buffer.concat([bundle, Uint8Array.of(1, 255, 9)]));
    return replica.recordedErrors.map(({ code }) => code);
  });
  const kinds = wanted?.map((code) => code.split(' ')[0]);
  expect(kinds).toEqual(['ERR', 'WRONGTYPE', 'RangeError', 'ERR', 'ERR', 'ERR']);
  // The codes also tell which command has failed.
  expect(new Set(wanted).size).toBe(6);
  expect(unwanted).toEqual(wanted);
});

test('a damaged bundle gets valid replies, and has the same effect without them', async () => {
  const intact = bundleOf('RPUSH l a b c', ['LPOP l 2', 'HSET h f 1', 'HGETALL h'], 'INCR l');
  const damage = fc.array(fc.tuple(fc.nat(intact.length - 1), fc.nat(70)), { maxLength: 3 });
  const property = fc.property(damage, (edits) => {
    const bundle = Uint8Array.from(intact);
    for (const [offset, byte] of edits) bundle[offset] = byte;
    const [first, second] = [Database.inUse(), Database.inUse()];
    second.replica.wantsResults = false;
    second.replica.executeNow(bundle);
    const reader = new RespReader();
    reader.push(first.replica.executeNow(bundle));
    while (reader.hasUnreadBytes) expect(reader.next()).not.toBeUndefined();
    expect(second.replica.recordedErrors).toEqual(first.replica.recordedErrors);
    expect([...second.machine.save(1)]).toEqual([...first.machine.save(1)]);
  });
  await fc.assert(property, { seed: 9, numRuns: 300 });
});

test('a result does not depend on the RESP version or the overflow of an earlier result', () => {
  const [busy, idle] = [new Database(), new Database()];
  // The estimate of a reply does not cover the arguments that it repeats.
  const gets = Array.from({ length: 39 }, () => 'GET large');
  const overflowing = bundleOf(...gets, `ECHO ${'x'.repeat(26 * 1024 * 1024)}`, 'INCR n');
  overflowing[0] = 3;
  idle.replica.wantsResults = false;
  for (const { replica } of [busy, idle]) {
    replica.executeNow(bundleOf(`SET large ${'x'.repeat(1024 * 1024)}`));
    expect(replica.executeNow(overflowing)).toHaveLength(0);
    replica.wantsResults = true;
    expect(String(replica.executeNow(bundleOf('GET a', 'INCR n')))).toBe('$-1\r\n:2\r\n');
  }
});

test('an exception in a command that bypasses the log leaves the connection usable', async () => {
  breakCommand('lrange');
  breakCommand('echo');
  const client = await (await startServer()).client();
  expect(await client.pipeline(['ECHO', 'a'], ['LRANGE', 'l', 0, 1], ['GET', 'a'])).toEqual([
    respError('ERR internal error: Invalid array length'),
    respError('ERR internal error: RangeError: Invalid array length'),
    null,
  ]);
});

test('reads that waited for a slow client fail if the replica has diverged meanwhile', async () => {
  const server = await startServer();
  const client = await server.client();
  // Three of these replies fill the output buffer.
  const value = 'x'.repeat(400_000);
  await client.call('SET', 'a', value);
  const error = new DivergedError({
    slot: 1,
    subject: 'outcomes',
    verdict: 'unknown',
    others: [2],
  });
  vi.spyOn(server.replica, 'barrier').mockResolvedValueOnce(1).mockRejectedValue(error);
  const gets = Array.from({ length: 5 }, () => encodeRequest('GET', 'a'));
  client.send(Buffer.concat([...gets, encodeRequest('PING')]));
  const replies = (await client.replies(6)).map((reply) => (reply === value ? 'value' : reply));
  const refusal = respError(`RSL_DIVERGED ${error.message}`);
  expect(replies).toEqual(['value', 'value', 'value', refusal, refusal, 'PONG']);
});

test('the HELP subcommands that errors suggest exist', async () => {
  const client = await (await startServer()).client();
  for (const name of ['COMMAND', 'CLIENT']) {
    expect(JSON.stringify(await client.call(name, 'NOSUCH'))).toContain(`Try ${name} HELP`);
    expect(await client.call(name, 'HELP')).toContain(`${name} LIST`);
  }
});
