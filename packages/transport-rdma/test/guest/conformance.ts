/** Runs the transport conformance suite on the device. */
import { formatAddress } from '@rsl/peering';
import { transportCases } from '@rsl/testing';
import { rdma } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import type { Device } from './device.ts';

/** Runs every case, then throws an error that lists the failures, if any. */
export async function testConformance({ host }: Pick<Device, 'host'>): Promise<string> {
  const failed: string[] = [];
  for (const { name, run } of transportCases) {
    try {
      await run(async (limits = {}) => {
        const listen = formatAddress({ host, port: 0 });
        const port = rdma({ listen, sharedKey: 'known to all members' });
        const transport = await port.open(createPortContext({ limits }));
        return { transport, addresses: { rdma: transport.address }, isReliable: true };
      });
    } catch (error) {
      failed.push(`${name}: ${String(error)}`);
    }
  }
  if (failed.length > 0) throw new Error(`conformance cases failed:\n${failed.join('\n')}`);
  return `all ${transportCases.length} transport conformance cases`;
}
