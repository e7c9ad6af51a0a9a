import { transportCases } from '@rsl/core/conformance';
import { describe, test } from 'vitest';
import { rdma } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import { buildFakeVerbs } from '../fake-verbs.ts';

const sharedKey = 'known to all members';

for (const [how, security] of [
  ['with a shared key', { sharedKey }],
  ['sealed', { sharedKey, seal: true }],
  ['with few credits for small messages', { sharedKey, credits: 8, slotBytes: 256 }],
] as const) {
  describe(how, () => {
    for (const scene of transportCases) {
      test(scene.name, () =>
        scene.run(async (limits = {}) => {
          const options = { listen: '127.0.0.1:0', ...security, libraryFolder: buildFakeVerbs() };
          const transport = await rdma(options).open(createPortContext({ limits }));
          return { transport, addresses: { rdma: transport.address } };
        }),
      );
    }
  });
}
