/** `rsl-server reset-time`: corrects a group's replicated time that is ahead of real time. */
import type { HostPort } from '@rsl/transport-tcp';
import { withAdminClient } from '../cli-common/admin-client.ts';
import { printLine } from '../cli-common/output.ts';

/** Resets the time, and prints its old and new values as JSON. */
export async function resetTime(address: HostPort): Promise<void> {
  const reply = await withAdminClient(address, (server) =>
    server.requestWithoutClientTimeout('RSL.RESET-TIME'),
  );
  printLine(reply.toString());
}
