import { lanes, type Port, type ProcessContext } from '@rsl/core';
import { transportCases } from '@rsl/core/conformance';
import { MemoryNetwork, memoryTransport } from '@rsl/core/testing';
import type { Transport } from '@rsl/core/protocol';
import { describe, test } from 'vitest';
import { tcp } from '../src/index.ts';
import { createPortContext } from './context.ts';

type Ports = Parameters<typeof lanes<Transport, Transport>>[0];

/** The kit on two transports of different kinds. */
function kit(how: (memory: Port<Transport, ProcessContext>) => Ports): void {
  for (const scene of transportCases) {
    const network = new MemoryNetwork();
    let opened = 0;
    test(scene.name, () =>
      scene.run(async (limits = {}) => {
        opened += 1;
        const memory = `m${opened}`;
        const both = how(memoryTransport(network, memory));
        const transport = await lanes(both).open(createPortContext({ limits }));
        const { address } =
          [transport.votes, transport.bulk].find((each) => each.address !== memory) ?? transport;
        return { transport, addresses: { memory, tcp: address } };
      }),
    );
  }
}

describe('votes in memory, bulk over TCP', () => {
  kit((memory) => ({ votes: memory, bulk: tcp('127.0.0.1:0') }));
});

describe('votes over TCP, bulk in memory', () => {
  kit((memory) => ({ votes: tcp('127.0.0.1:0'), bulk: memory }));
});
