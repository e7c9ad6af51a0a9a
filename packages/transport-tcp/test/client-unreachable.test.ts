/** A client that cannot reach any replica fails with an error whose cause explains why. */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { RslError } from '@rsl/core';
import { connectClient } from '@rsl/client';
import { withInternalOptions } from '@rsl/core/internal';
import { afterEach, expect, test } from 'vitest';
import { ManualClock } from './client-helpers.ts';
import { tcpConnector } from '../src/index.ts';

const sockets = new Set<Socket>();
let server: Server | undefined;

afterEach(() => {
  for (const socket of sockets) socket.destroy();
  sockets.clear();
  server?.close();
});

async function startServer(onConnection: (socket: Socket) => void): Promise<string> {
  server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    onConnection(socket);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  return `127.0.0.1:${typeof address === 'object' ? address?.port : 0}`;
}

async function findClosedAddress(): Promise<string> {
  const address = await startServer(() => undefined);
  server?.close();
  await once(server as Server, 'close');
  return address;
}

const unreachable = 'RSL_UNREACHABLE';

test.each([
  ['refuses the connection', findClosedAddress, unreachable, /: .*ECONNREFUSED/],
  ['is silent', () => startServer(() => undefined), unreachable, /timed out/],
  ['closes the connection', () => startServer((socket) => socket.end()), unreachable, /closed/],
  [
    'uses another protocol',
    () => startServer((socket) => socket.end('HTTP/1.1 400\r\n')),
    'RSL_CLIENT_REFUSED',
    /not an RSL server/,
  ],
  ['has an invalid address', () => Promise.resolve('nowhere'), unreachable, /must be host:port/],
])(
  'calls fail with an explanation and a cause if the server %s',
  async (_, getAddress, code, expectedCause) => {
    const clock = new ManualClock();
    const client = connectClient({
      clock,
      group: 'unreachable',
      addresses: [await getAddress()],
      connector: tcpConnector({ clock, handshakeTimeoutMs: 50 }),
      ...withInternalOptions({
        timings: { tickMs: 5, connectTimeoutMs: 100, retryMsMin: 5, retryMsMax: 10 },
      }),
    });
    const options = { timeoutMs: 400 };
    const errors: unknown[] = [];
    for (const call of [client.propose(new Uint8Array(1), options), client.status(options)]) {
      call.catch((error: unknown) => errors.push(error));
    }
    // The clock advances once per event loop turn, so loopback traffic arrives before any timeout.
    while (errors.length < 2 && clock.nowMs() < 10_000) {
      await setImmediate();
      clock.advance(1);
    }
    expect(errors).toHaveLength(2);
    for (const error of errors) {
      expect(error).toBeInstanceOf(RslError);
      expect(error).toMatchObject({
        code,
        message: expect.stringMatching(expectedCause) as string,
        outcome: 'not-executed',
        cause: { message: expect.stringMatching(expectedCause) as string },
      });
    }
    await client.close();
  },
);
