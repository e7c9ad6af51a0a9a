/** Runs the client transport conformance suite over TCP. */
import { withInternalOptions } from '@rsl/core/internal';
import { clientTransportCases } from '@rsl/testing';
import { test } from 'vitest';
import { tcpConnector, tcpListener } from '../src/index.ts';
import { createPortContext } from './context.ts';

for (const testCase of clientTransportCases) {
  test(testCase.name, () =>
    testCase.run((limits) => ({
      listen: (address = '127.0.0.1:0') =>
        tcpListener(address, withInternalOptions(limits)).open(createPortContext()),
      connector: tcpConnector(withInternalOptions(limits)),
    })),
  );
}
