/** Checks that the faults of NamespaceHosts drop exactly the intended packets. Needs root. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface, type Interface } from 'node:readline';
import { expect, test } from 'vitest';
import { hangTimeoutMs } from '../deadline.ts';
import { type Host, NamespaceHosts, namespacesUnavailableReason } from '../hosts.ts';

// Sends a datagram for each input line, and prints each datagram that it receives.
const program = `
  const socket = require('node:dgram').createSocket('udp4');
  const lines = require('node:readline').createInterface(process.stdin);
  socket.on('message', (text) => console.log(String(text)));
  socket.bind(5000, () => console.log('bound'));
  lines.on('line', (line) => {
    const [text, address] = line.split(' ');
    socket.send(text, 5000, address, () => console.log('sent ' + text));
  });
`;

/** A process that exchanges UDP datagrams, which are never retransmitted. */
class UdpPeer {
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;

  constructor({ commandPrefix }: Host) {
    const [command, ...args] = [...commandPrefix, process.execPath, '-e', program];
    this.#process = spawn(command, args);
    const lines: Interface = createInterface(this.#process.stdout);
    this.#lines = lines[Symbol.asyncIterator]();
  }

  async next(): Promise<string> {
    return String((await this.#lines.next()).value);
  }

  async send(text: string, to: Host): Promise<void> {
    this.#process.stdin.write(`${text} ${to.address}\n`);
    expect(await this.next()).toBe(`sent ${text}`);
  }

  kill(): void {
    this.#process.kill('SIGKILL');
  }
}

test(
  'blockTraffic drops packets in one direction only, and isolate drops them until reconnect',
  async (context) => {
    const reason = namespacesUnavailableReason();
    if (reason !== undefined) {
      if (process.env['RSL_REQUIRE_ALL'] === '1') {
        throw new Error(`Cannot run this test: ${reason}`);
      }
      console.warn(`Skipped the network namespace test: ${reason}.`);
      context.skip(reason);
    }
    const namespaces = new NamespaceHosts(2);
    const [a, b] = namespaces.hosts as [Host, Host];
    const [left, right] = [new UdpPeer(a), new UdpPeer(b)];
    try {
      expect([await left.next(), await right.next()]).toEqual(['bound', 'bound']);
      await left.send('first', b);
      expect(await right.next()).toBe('first');

      namespaces.blockTraffic(0, 1);
      await left.send('dropped', b);
      await right.send('back', a);
      expect(await left.next()).toBe('back');

      namespaces.unblockTraffic(0, 1);
      await left.send('second', b);
      expect(await right.next()).toBe('second');

      namespaces.isolate(1);
      await left.send('cut', b);
      namespaces.reconnect(1);
      await left.send('third', b);
      expect(await right.next()).toBe('third');
    } finally {
      left.kill();
      right.kill();
      namespaces.remove();
    }
  },
  hangTimeoutMs,
);
