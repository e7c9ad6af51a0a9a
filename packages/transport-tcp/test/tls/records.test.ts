/** The size of the TLS records that carry values between replicas. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { closeAll, openTestPeer, until, waitUntilConnected } from '../peer-helpers.ts';
import { memberTls } from './helpers.ts';

afterEach(closeAll);

const [tls1, tls2] = await Promise.all([memberTls(1), memberTls(2)]);
const withoutTimeouts = { handshakeTimeoutMs: 600_000, deadAfterMs: 600_000 };
const headerBytes = 5;
/** TLS 1.3 adds a content type and an authentication tag to each record. */
const overheadBytes = 17;

/** Sends a value each way through a proxy, and returns the most data that one record carried. */
async function measureLargestRecord(): Promise<number> {
  const acceptor = await openTestPeer(1, { tls: tls1, ...withoutTimeouts });
  const dialer = await openTestPeer(2, { tls: tls2, ...withoutTimeouts });
  let largest = 0;
  const forward = (from: Socket, to: Socket): void => {
    let rest = Buffer.alloc(0);
    from.on('error', () => to.destroy());
    from.on('data', (bytes: Buffer) => {
      rest = Buffer.concat([rest, bytes]);
      while (rest.length >= headerBytes && rest.length >= headerBytes + rest.readUInt16BE(3)) {
        largest = Math.max(largest, rest.readUInt16BE(3) - overheadBytes);
        rest = rest.subarray(headerBytes + rest.readUInt16BE(3));
      }
    });
    from.pipe(to);
  };
  const proxy = createServer((inbound) => {
    const outbound = connect(Number(acceptor.address.split(':').at(-1)), '127.0.0.1');
    forward(inbound, outbound);
    forward(outbound, inbound);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  dialer.setPeers({ id: 1, address: `127.0.0.1:${(proxy.address() as AddressInfo).port}` });
  await waitUntilConnected(acceptor, dialer);
  largest = 0;
  acceptor.endpoint.send(2, 'bulk', [new Uint8Array(100_000)]);
  dialer.endpoint.send(1, 'bulk', [new Uint8Array(100_000)]);
  await until(() => acceptor.frames.length + dialer.frames.length === 2, 'the values have arrived');
  return largest;
}

test('sends values in small records, so that a slow link shows progress', async () => {
  expect(await measureLargestRecord()).toBe(4_096);
});

test('sends values in large records if the runtime cannot limit their size', async () => {
  const spy = vi.spyOn(TLSSocket.prototype, 'setMaxSendFragment').mockImplementation(() => {
    throw new Error('not implemented');
  });
  onTestFinished(() => spy.mockRestore());
  expect(await measureLargestRecord()).toBe(16_384);
});
