/** `rsl-server reset-time`: sets a group's replicated time back to the clocks of a quorum. */
import type { HostPort } from '@rsl/transport-tcp';
import { withAdminClient } from '../cli-common/admin-client.ts';
import { printLine } from '../cli-common/output.ts';

/** Prints the replicated time before and after, as JSON. The server applies its `--timeout-ms`. */
export async function resetTime(address: HostPort): Promise<void> {
  const reply = await withAdminClient(address, (server) =>
    server.requestWithoutTimeout('RSL.RESET-TIME'),
  );
  printLine(reply.toString());
}
