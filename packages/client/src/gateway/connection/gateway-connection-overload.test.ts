/** Tests how GatewayConnection refuses late calls, and tells a client that it is busy. */
import {
  bytes,
  commands,
  createFixture,
  createShared,
  queryRequest,
} from '@rsl/fixtures/client/gateway-connection.ts';
import { expect, test } from 'vitest';
import { parsePong } from '../../protocol/client-messages.ts';

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('refuses the commands and queries that have waited too long for their turn', async () => {
  const shared = createShared();
  const { calls, handshake, proposed, receive, sent, state } = createFixture(undefined, shared);
  const runDeferred = async (): Promise<void> => {
    do {
      for (const run of shared.deferred.splice(0)) run();
      await settle();
    } while (shared.deferred.length > 0);
  };
  handshake();
  state.callMs = 30; // More than half of the timeout.
  receive({ ...commands(1, 'a'), timeoutMs: 50 });
  receive({ ...commands(2, 'b'), timeoutMs: 50 });
  receive({ ...commands(3, 'c'), timeoutMs: 50 });
  await runDeferred();
  expect(proposed.flatMap((part) => part.commands)).toEqual(['a', 'b']);
  receive({ ...queryRequest(1, 'x'), timeoutMs: 50 });
  receive({ ...queryRequest(2, 'x'), timeoutMs: 50 });
  receive({ ...queryRequest(3, 'y', 'z'), timeoutMs: 50 });
  await runDeferred();
  expect(state.queryCount).toBe(2);
  const limits = sent.flatMap((message) => ('error' in message ? message.error.fields?.limit : []));
  expect(limits).toEqual(['timeoutMs', 'timeoutMs']);
  expect(calls.filter((call) => call.startsWith('late'))).toEqual(['late 1', 'late 2']);
});

test('a pong says whether the replica is answering, and a ping reports refusals', () => {
  const { calls, handshake, receive, sent, state } = createFixture();
  handshake();
  const ping = (refusedCount: number): boolean => {
    const body = { what: 'ping', refusedCount } as const;
    receive({ kind: 'request', number: 1, timeoutMs: 50, body, bytes: bytes('') });
    return parsePong((sent.at(-1) as { readonly bytes: Uint8Array }).bytes).isAnswering;
  };
  expect(ping(0)).toBe(false);
  state.sinceLastResultMs = 100;
  expect(ping(7)).toBe(true);
  expect(calls).toEqual(['late 7']);
});
