/** Tests the bandwidth that the processes of a simulated host share. */
import { once } from 'node:events';
import net from 'node:net';
import { expect, test } from 'vitest';
import { Bandwidth } from '../../src/system/link.ts';
import { createHosts } from './fixture.ts';

test('bytes that were sent at a low rate do not delay others once the rate has risen', () => {
  const bandwidth = new Bandwidth();
  bandwidth.bytesPerSecond = 1_000;
  expect(bandwidth.reserve(0, 60_000)).toBe(60_000);
  bandwidth.bytesPerSecond = 1_000;
  expect(bandwidth.reserve(0, 1_000)).toBe(61_000);
  bandwidth.bytesPerSecond = 1e6;
  expect(bandwidth.reserve(500, 1_000)).toBe(501);
});

test('a write of a process that died while it hung does not delay the next process', async () => {
  const { finish, host, network, otherHost, run } = createHosts();
  const { bandwidth, senderBandwidth } = network.link(host, otherHost);
  bandwidth.bytesPerSecond = senderBandwidth.bytesPerSecond = 1e6;
  const address = { host: otherHost.ip, port: 7_000 };
  const echo = (socket: net.Socket): unknown =>
    socket.on('error', () => {}).on('data', (bytes) => socket.write(bytes));
  const listen = (): Promise<void> =>
    new Promise((resolve) => net.createServer(echo).listen(address, resolve));
  await finish(otherHost.spawn().call(listen));

  const hung = host.spawn();
  await finish(
    hung.call(async () => {
      const socket = net.connect(address);
      await once(socket, 'connect');
      hung.pause(1e9);
      socket.write('never');
    }),
  );
  hung.kill();

  const [reply] = await run(async () => {
    const socket = net.connect(address);
    await once(socket, 'connect');
    socket.write('hello');
    return once(socket, 'data');
  });
  expect(String(reply)).toBe('hello');
});
