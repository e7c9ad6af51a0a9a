/** Implements `rsl-server leader`, which sends RSL.LEADER to a server and prints the JSON reply. */
import { withAdminClient } from '../cli-common/admin-client.ts';
import { printLine } from '../cli-common/output.ts';
import type { LeaderActions } from './leader-command.ts';

export const leaderActions: LeaderActions = {
  async runLeaderSubcommand({ args, client, name, timeoutMs }) {
    const reply = await withAdminClient(client, (server) =>
      server.requestWithoutClientTimeout('RSL.LEADER', name, ...args, 'TIMEOUT', timeoutMs),
    );
    printLine(reply.toString());
  },
};
