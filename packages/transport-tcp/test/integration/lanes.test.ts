/** Runs the transport conformance suite on `lanes`, with a different transport for each lane. */
import { lanes } from '@rsl/core';
import { MemoryNetwork, memoryTransport, transportCases } from '@rsl/testing';
import type { Transport } from '@rsl/core/protocol';
import { describe, test } from 'vitest';
import { tcp } from '../../src/index.ts';
import { createPortContext } from '../context.ts';

type Ports = Parameters<typeof lanes<Transport, Transport>>[0];

function defineConformanceTests(
  assignLanes: (memory: Ports['votes'], sockets: Ports['votes']) => Ports,
): void {
  for (const testCase of transportCases) {
    let network: MemoryNetwork | undefined;
    let openedCount = 0;
    test(testCase.name, () =>
      testCase.run(async (limits = {}, guestTimeoutMs = 5_000) => {
        network ??= new MemoryNetwork({ guestTimeoutMs });
        openedCount += 1;
        const memory = `m${openedCount}`;
        const sockets = tcp({ listen: '127.0.0.1:0', handshakeTimeoutMs: guestTimeoutMs });
        const ports = assignLanes(memoryTransport(network, memory), sockets);
        const transport = await lanes(ports).open(createPortContext({ limits }));
        const { address } =
          [transport.votes, transport.bulk].find((lane) => lane.address !== memory) ?? transport;
        return { transport, addresses: { memory, tcp: address }, isReliable: true };
      }),
    );
  }
}

describe('votes in memory, bulk over TCP', () => {
  defineConformanceTests((memory, sockets) => ({ votes: memory, bulk: sockets }));
});

describe('votes over TCP, bulk in memory', () => {
  defineConformanceTests((memory, sockets) => ({ votes: sockets, bulk: memory }));
});
