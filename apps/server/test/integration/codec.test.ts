/** The codecs that session clients use, connected directly to the state machine. */
import { FakeReplica } from '@rsl/fixtures/server/fake-replica.ts';
import { bytesCodec, type Command, textCodec } from '@rsl/server/codec';
import { expect, test } from 'vitest';
import { KeyValueMachine } from '../../src/key-value-machine.ts';

function setUp(replyBytesMax = 1_000_000) {
  const machine = new KeyValueMachine(replyBytesMax);
  const replica = new FakeReplica(machine);
  const propose = async (command: Command, codec = textCodec) =>
    codec.decodeResult(await replica.propose(codec.encodeCommand(command)));
  const query = (command: Command) =>
    textCodec.decodeQueryResult?.(machine.query(textCodec.encodeQuery?.(command) as Uint8Array));
  return { machine, propose, query, replica };
}

test('encodes commands from arrays and decodes replies to JavaScript values', async () => {
  const { propose } = setUp();
  expect(await propose(['SET', 'greeting', 'grüß dich'])).toBe('OK');
  expect(await propose(['get', 'greeting'])).toBe('grüß dich');
  expect(await propose(['GET', 'nothing'])).toBeNull();
  expect(await propose(['INCR', 'n'])).toBe(1);
  expect(await propose(['RPUSH', 'list', 'a', Buffer.from('b')])).toBe(2);
  expect(await propose(['LRANGE', 'list', '0', '-1'])).toEqual(['a', 'b']);
  await propose(['SET', 'n', '9223372036854775806']);
  expect(await propose(['INCR', 'n'])).toBe(9_223_372_036_854_775_807n);
});

test('round-trips arbitrary bytes', async () => {
  const { propose } = setUp();
  const bytes = Buffer.from([0, 0x0d, 0x0a, 0xff, 0xc3]);
  await propose(['SET', bytes, bytes]);
  expect(await propose(['GET', bytes], bytesCodec)).toEqual(bytes);
});

test('executes a transaction atomically and returns a reply for each command', async () => {
  const { propose, query } = setUp();
  const multi = [
    ['INCR', 'a'],
    ['LPUSH', 'a', 'x'],
    ['INCR', 'b'],
  ];
  const wrongType = { name: 'ApplicationError', code: 'WRONGTYPE' };
  expect(await propose({ multi })).toMatchObject([1, wrongType, 1]);
  expect(query({ multi: [['GET', 'a'], ['GET', 'b'], ['PING']] })).toEqual(['1', '1', 'PONG']);
});

test('turns an error reply into an application error', async () => {
  const { propose, query } = setUp();
  await propose(['SET', 'text', 'x']);
  const notAnInteger = { name: 'ApplicationError', code: 'ERR' };
  await expect(propose(['INCR', 'text'])).rejects.toMatchObject(notAnInteger);
  expect(() => query(['LLEN', 'text'])).toThrow('Operation against a key');
});

test('rejects an invalid command before sending it', () => {
  for (const [command, message] of [
    [['NOSUCH', 'a'], "unsupported command 'NOSUCH'"],
    [[], "unsupported command ''"],
    [['GET'], 'get does not take 0 arguments'],
    [{ multi: [['INCR', 'a', 'b']] }, 'incr does not take 2 arguments'],
  ] satisfies [Command, string][]) {
    const invalidOption = expect.objectContaining({ code: 'RSL_INVALID_OPTION' }) as Error;
    expect(() => textCodec.encodeCommand(command)).toThrow(invalidOption);
    expect(() => textCodec.encodeCommand(command)).toThrow(message);
  }
});

test('both the codec and the state machine reject a query that is not read-only', () => {
  const { machine, query } = setUp();
  for (const command of [
    ['INCR', 'a'],
    ['TTL', 'a'],
    {
      multi: [
        ['GET', 'a'],
        ['DEL', 'a'],
      ],
    },
  ]) {
    expect(() => query(command as Command)).toThrow('propose it');
    const bytes = textCodec.encodeCommand(command as Command);
    expect(() => machine.query(bytes)).toThrow('a query must be read-only');
  }
  expect(query(['GET', 'a'])).toBeNull();
});

test('the state machine survives a malformed bundle', () => {
  const { machine, query, replica } = setUp();
  replica.executeNow(textCodec.encodeCommand(['SET', 'a', '1']));
  for (const bytes of [[], [2, 5], [2, 3, 1, 0, 9], [3, 2, 255, 1], [2, 1, 0]]) {
    const result = Buffer.from(replica.executeNow(Uint8Array.from(bytes)));
    expect(String(result)).toMatch(/^-ERR malformed command: [^\r\n]+\r\n|^$/);
    expect(() => machine.query(Uint8Array.from(bytes))).toThrow(/./);
  }
  expect(query(['PING'])).toBe('PONG');
});

test('an oversized reply fails a query, or a command with RSL_RESULT_GONE', async () => {
  const { propose, query } = setUp(100);
  await propose(['SET', 'a', 'x'.repeat(200)]);
  // Command results are replicated state, so a per-replica option must not limit their size.
  expect(await propose(['GET', 'a'])).toHaveLength(200);
  const resultGone = { code: 'RSL_RESULT_GONE', outcome: 'executed' };
  await propose(['SET', 'b', 'x'.repeat(1024 * 1024)]);
  const reads = Array.from({ length: 65 }, () => ['GET', 'b']);
  await expect(propose({ multi: reads })).rejects.toMatchObject({ code: 'EXECABORT' });
  // The estimate of a reply does not cover the arguments that it repeats.
  await expect(propose(['ECHO', 'x'.repeat(65 * 1024 * 1024)])).rejects.toMatchObject(resultGone);
  expect(() => query(['GET', 'a'])).toThrow('larger than --max-output-bytes');
  expect(query(['STRLEN', 'a'])).toBe(200);
});

test('rejects a result that is not a valid reply', () => {
  for (const text of [
    '+OK',
    '?1\r\n',
    '$5\r\nabc\r\n',
    '$x\r\n',
    ':x\r\n',
    ':\r\n',
    '*2\r\n:1\r\n',
    ':1\r\n:2\r\n',
    '$1.5\r\nab\r\n',
    `:${'9'.repeat(20)}\r\n`,
    `${'*1\r\n'.repeat(100_000)}:1\r\n`,
  ]) {
    expect(() => textCodec.decodeResult(Buffer.from(text))).toThrow('not a valid RESP2 reply');
  }
});
