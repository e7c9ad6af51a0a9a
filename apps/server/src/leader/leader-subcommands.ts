/** The subcommands of `rsl-server leader` and RSL.LEADER, which share this one definition. */
import type { Replica } from '@rsl/core';
import { parseReplicaId } from '../cli-common/option-parsers.ts';
import { electionSubcommands } from './election-subcommands.ts';

/** Runs on the server. The result is sent to the client as JSON. */
export type LeaderOperation = (replica: Replica, timeoutMs: number) => object | Promise<object>;

export interface LeaderSubcommand {
  readonly description: string;
  /** `<name>` is a required argument, and `[name]` an optional one. */
  readonly argNames: readonly string[];
  /** Returns the operation, or throws on an invalid argument. The caller checks `args.length`. */
  readonly parse: (args: readonly string[]) => LeaderOperation;
}

export const leaderSubcommands: Readonly<Record<string, LeaderSubcommand>> = {
  show: {
    description: 'Prints the leader that this server follows, or null if it knows none.',
    argNames: [],
    parse: () => (replica) => {
      const { ballot, leader = null, members, noLeaderReason, self, state } = replica.status();
      const addresses = members.find(({ id }) => id === leader)?.addresses ?? null;
      const elections = members.map(({ election, id }) => ({ id, ...election }));
      return { leader, addresses, ballot, self, state, noLeaderReason, members: elections };
    },
  },
  transfer: {
    description: 'Makes the given member, or else any other voter, the leader.',
    argNames: ['[id]'],
    parse([id]) {
      const to = id === undefined ? undefined : parseReplicaId(id);
      return async (replica, timeoutMs) => ({
        leader: await replica.transferLeadership(to, { timeoutMs }),
      });
    },
  },
  campaign: {
    description: 'Makes this server the leader.',
    argNames: [],
    parse: () => async (replica, timeoutMs) => {
      await replica.campaign({ timeoutMs });
      return { leader: replica.id };
    },
  },
  ...electionSubcommands,
};
