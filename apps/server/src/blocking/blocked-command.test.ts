/** Tests a blocking command that the group has refused for lack of work budget. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { Args } from '../args.ts';
import { RetryQueue } from '../connection/retry-queue.ts';
import { overloaded } from '../state/error-messages.ts';
import type { BlockingRequest } from '../state/waiter-registry.ts';
import type { StateCommand } from '../state-commands/command.ts';
import { stateCommandByName } from '../state-commands/state-commands.ts';
import { BlockedCommand, type BlockingServer } from './blocked-command.ts';

test('a command that is unblocked just before its retry is not proposed again', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const propose = vi.fn<() => Promise<Buffer>>();
  propose.mockResolvedValueOnce(Buffer.from(`-${overloaded}\r\n`));
  propose.mockResolvedValue(Buffer.from('*2\r\n$4\r\njobs\r\n$1\r\na\r\n'));
  const waiters = { add: (_: unknown, bytes: Uint8Array) => ({ bytes, id: 1 }), remove() {} };
  const server = { limits: { timeoutMs: 1_000 }, replica: { propose }, waiters };
  const command = stateCommandByName.get('blpop') as StateCommand;
  const args = Args.of(['jobs', '0']);
  const blocked = new BlockedCommand(
    server as unknown as BlockingServer,
    command.parseBlocking?.(args) as BlockingRequest,
    { command, args, version: 2 },
  );
  const retries = new RetryQueue();
  const first = { retry() {} };
  retries.wait(first);
  // This retry stands for one that fails at once, so that its client's CLIENT UNBLOCK runs.
  retries.wait({ retry: () => blocked.unblock(undefined) });
  const replies: unknown[] = [];
  blocked.start(
    {
      result: (_, bytes) => replies.push(Buffer.from(bytes).toString()),
      error: (_, error) => replies.push(error),
      onWaiting() {},
    },
    retries,
  );
  await vi.runAllTimersAsync();
  expect(blocked.isWaiting).toBe(true);

  retries.leave(first, /* hasFailed */ true);
  await vi.runAllTimersAsync();
  expect(replies).toEqual(['*-1\r\n']);
  expect(propose).toHaveBeenCalledOnce();
});
