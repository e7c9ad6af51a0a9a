/** `rsl-server reset-time`: corrects a group's replicated time after it ran ahead of the clocks. */
import type { HostPort } from '@rsl/transport-tcp';
import { withAdminClient } from '../cli-common/admin-client.ts';
import { printLine } from '../cli-common/output.ts';

/**
 * Resets the time, and prints its old and new values as JSON. Sets no timeout, because the server
 * enforces its own `--timeout-ms`.
 */
export async function resetTime(address: HostPort): Promise<void> {
  const reply = await withAdminClient(address, (server) =>
    server.requestWithoutTimeout('RSL.RESET-TIME'),
  );
  printLine(reply.toString());
}
