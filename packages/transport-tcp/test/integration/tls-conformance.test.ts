/** Runs the conformance suites of both transports over TLS. */
import { withInternalOptions } from '@rsl/core/internal';
import { clientTransportCases, transportCases } from '@rsl/testing';
import { afterEach, describe, test } from 'vitest';
import { issueCertificate } from '@rsl/certificates';
import { tcp, tcpConnector, tcpEndpoint, tcpListener } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { closeEndpoints, openTransport } from '../endpoint-helpers.ts';
import { authority, clientTls } from '../tls/helpers.ts';

afterEach(closeEndpoints);

// A case chooses the group and ID of a transport only after it has opened the transport.
const uris = Array.from({ length: 64 }, (_, i) => `rsl:member/*/${i + 1}`);
const tls = await issueCertificate(authority, { commonName: 'any', uris, isServer: true });
const client = await clientTls();

describe('peers', () => {
  for (const testCase of transportCases) {
    test(testCase.name, () =>
      testCase.run(async (limits = {}, handshakeTimeoutMs = 5_000) => {
        const factory = tcp({ listen: '127.0.0.1:0', tls, handshakeTimeoutMs });
        const transport = await factory.open(createPortContext({ limits }));
        return { transport, addresses: { tcp: transport.address }, isReliable: true };
      }),
    );
  }
});

describe('clients on a port of their own', () => {
  for (const testCase of clientTransportCases) {
    test(testCase.name, () =>
      testCase.run((limits) => ({
        listen: (address = '127.0.0.1:0') =>
          tcpListener(address, withInternalOptions({ ...limits, tls })).open(createPortContext()),
        connector: tcpConnector(withInternalOptions({ ...limits, tls: client })),
      })),
    );
  }
});

describe('clients that are relayed from a shared port', () => {
  for (const testCase of clientTransportCases) {
    test(testCase.name, () =>
      testCase.run((limits) => ({
        async listen(listen = '127.0.0.1:0') {
          const endpoint = tcpEndpoint({
            listen,
            tls,
            clients: withInternalOptions({ ...limits }),
          });
          const transport = await openTransport(endpoint, 'relayed');
          const listener = await endpoint.clients.open(createPortContext());
          return {
            address: listener.address,
            serve: (accept) => listener.serve(accept),
            close: async () => {
              await Promise.all([listener.close(), transport.close()]);
            },
          };
        },
        connector: tcpConnector(withInternalOptions({ ...limits, tls: client })),
      })),
    );
  }
});
