import { transportCases } from '@rsl/core/conformance';
import { rdma } from '../../src/index.ts';
import { createPortContext } from '../context.ts';
import type { Device } from './device.ts';

/** Every case of the kit, on the device; an error that names those that failed. */
export async function testConformance({ host }: Device): Promise<string> {
  const failed: string[] = [];
  for (const { name, run } of transportCases) {
    try {
      await run(async (limits = {}) => {
        const port = rdma({ listen: `${host}:0`, sharedKey: 'known to all members' });
        const transport = await port.open(createPortContext({ limits }));
        return { transport, addresses: { rdma: transport.address } };
      });
    } catch (error) {
      failed.push(`${name}: ${String(error)}`);
    }
  }
  if (failed.length > 0) throw new Error(`cases of the kit have failed:\n${failed.join('\n')}`);
  return `all ${transportCases.length} cases of the kit of Transport`;
}
