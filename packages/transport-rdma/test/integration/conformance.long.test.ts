/** Runs the transport conformance suite over the fake verbs, in several configurations. */
import { withInternalOptions } from '@rsl/core/internal';
import { transportCases } from '@rsl/testing';
import { describe, test } from 'vitest';
import { rdma } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { buildFakeVerbs } from '../fake-verbs.ts';

const sharedKey = 'known to all members';

for (const [title, overrides] of [
  ['with a shared key', { sharedKey }],
  ['sealed', { sharedKey, seal: true }],
  ['with few credits and small slots', { sharedKey, credits: 8, slotBytes: 256 }],
] as const) {
  describe(title, () => {
    for (const testCase of transportCases) {
      test(testCase.name, () =>
        testCase.run(async (limits = {}, handshakeTimeoutMs = 5_000) => {
          const options = { listen: '127.0.0.1:0', ...overrides, libraryFolder: buildFakeVerbs() };
          const transport = await rdma(
            withInternalOptions({ ...options, handshakeTimeoutMs }),
          ).open(createPortContext({ limits }));
          return { transport, addresses: { rdma: transport.address }, isReliable: true };
        }),
      );
    }
  });
}
