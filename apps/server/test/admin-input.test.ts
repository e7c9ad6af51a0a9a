/** Limits on the arguments of admin commands, and on the replies that the subcommands accept. */
import { expect, onTestFinished, test } from 'vitest';
import { InvalidReplyError, parseJsonReply } from '../src/cli-common/admin-reply.ts';
import { formatTable } from '../src/cli-common/format.ts';
import { ServerUnderTest } from './server-under-test.ts';

test.each([
  ['RSL.MEMBERS', 'REMOVE', '1,'.repeat(100_000), /at most 8 arguments with 32768 bytes/],
  ['RSL.SNAPSHOT', 'x'.repeat(100_000), '', /at most 8 arguments with 32768 bytes/],
  ['RSL.LEADER', 'EVICT', `${'1,'.repeat(1_000)}1`, /at most 31 members, got 1001/],
  ['RSL.MEMBERS', 'INIT', ','.repeat(1_000), /at most 31 members, got 1001/],
])('%s refuses oversized arguments (%#)', async (command, name, argument, message) => {
  const server = await ServerUnderTest.start();
  onTestFinished(() => server.close());
  const reply = await (await server.client()).call(command, name, argument);
  expect(reply).toEqual({ text: expect.stringMatching(message) });
});

test.each([
  ['is not JSON', '\u001b[2J'],
  ['is deeply nested', '['.repeat(100_000) + ']'.repeat(100_000)],
  ['lists too many members', JSON.stringify({ overview: { members: Array(2_000).fill({}) } })],
])('refuses a reply that %s', (_, text) => {
  expect(() => parseJsonReply(Buffer.from(text))).toThrow(InvalidReplyError);
});

test('one long cell does not widen every row of a table', () => {
  const [, line] = formatTable([
    ['x'.repeat(100_000), 'a'],
    ['y', 'b'],
  ]);
  expect(line).toHaveLength(131);
});
