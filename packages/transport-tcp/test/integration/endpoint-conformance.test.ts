/** Runs the conformance suites of both transports on a port that peers and clients share. */
import { withInternalOptions } from '@rsl/core/internal';
import { clientTransportCases, transportCases } from '@rsl/testing';
import { afterEach, describe, test } from 'vitest';
import { tcpConnector, tcpEndpoint } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { closeEndpoints, modes, openTransport } from '../endpoint-helpers.ts';

afterEach(closeEndpoints);

describe('peers', () => {
  for (const testCase of transportCases) {
    test(testCase.name, () =>
      testCase.run(async (limits = {}, handshakeTimeoutMs = 5_000) => {
        const context = createPortContext({ limits });
        const endpoint = tcpEndpoint({ listen: '127.0.0.1:0', handshakeTimeoutMs });
        const transport = await endpoint.transport.open(context);
        return { transport, addresses: { tcp: transport.address }, isReliable: true };
      }),
    );
  }
});

describe.each(modes)('clients, %s', (mode) => {
  for (const testCase of clientTransportCases) {
    test(testCase.name, () =>
      testCase.run((limits) => ({
        async listen(listen = '127.0.0.1:0') {
          const endpoint = tcpEndpoint({ listen, clients: withInternalOptions({ ...limits }) });
          const transport = await openTransport(endpoint, mode);
          const listener = await endpoint.clients.open(createPortContext());
          return {
            address: listener.address,
            serve: (accept) => listener.serve(accept),
            close: async () => {
              await Promise.all([listener.close(), transport.close()]);
            },
          };
        },
        connector: tcpConnector(withInternalOptions(limits)),
      })),
    );
  }
});
