/** Runs the transport conformance suite over TCP, with and without traffic from other groups. */
import { transportCases } from '@rsl/testing';
import type { Endpoint } from '@rsl/core/protocol';
import { describe, test } from 'vitest';
import { type TcpTransport, tcp } from '../src/index.ts';
import { storeOf } from './peer-helpers.ts';
import { createPortContext } from './context.ts';

for (const testCase of transportCases) {
  test(testCase.name, () =>
    testCase.run(async (limits = {}, handshakeTimeoutMs = 5_000) => {
      const transport = await tcp({ listen: '127.0.0.1:0', handshakeTimeoutMs }).open(
        createPortContext({ limits }),
      );
      return { transport, addresses: { tcp: transport.address }, isReliable: true };
    }),
  );
}

/** Opens five more groups on the transport, which echo frames back and forth forever. */
function addBackgroundGroups(
  transport: TcpTransport,
  id: number,
  peerAddresses: readonly string[],
): void {
  for (let i = 0; i < 5; i++) {
    const local = { group: `background ${i}`, id, store: storeOf(id), instance: id };
    const endpoint: Endpoint = transport.open(local, {
      frame: (from, frame) => void endpoint.send(from.id, 'bulk', [frame.slice()]),
      peer: (peer, up) => {
        if (up && peer.id < id) endpoint.send(peer.id, 'bulk', [Buffer.from(`from ${id}`)]);
      },
      drain: () => {},
    });
    endpoint.setPeers(peerAddresses.map((tcp, index) => ({ id: index + 1, addresses: { tcp } })));
  }
}

describe('with other groups on the same links', () => {
  for (const testCase of transportCases) {
    const addresses: string[] = [];
    test(testCase.name, () =>
      testCase.run(async (limits = {}, handshakeTimeoutMs = 5_000) => {
        const transport = await tcp({ listen: '127.0.0.1:0', handshakeTimeoutMs }).open(
          createPortContext({ limits }),
        );
        addBackgroundGroups(transport, addresses.length + 1, addresses);
        addresses.push(transport.address);
        return { transport, addresses: { tcp: transport.address }, isReliable: true };
      }),
    );
  }
});
