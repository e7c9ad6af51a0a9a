/**
 * The subcommands of `rsl-server leader` that change one server's election settings until it
 * restarts. Each prints the settings that are then in effect.
 */
import type { Replica } from '@rsl/core';
import { InvalidArgumentError } from 'commander';
import {
  parseBoundedInteger,
  parsePriority,
  parseReplicaId,
} from '../cli-common/option-parsers.ts';
import { splitMemberList } from '../members/member-list.ts';

const applyAndReport =
  (change: (replica: Replica) => Promise<void>) =>
  async (replica: Replica): Promise<object> => {
    await change(replica);
    const { election, self } = replica.status();
    return { self, ...election };
  };

function parseTargets(text: string): readonly number[] | 'all' {
  if (text.toLowerCase() === 'all') return 'all';
  if (text.toLowerCase() === 'none') return [];
  if (/^\d+(,\d+)*$/.test(text)) return splitMemberList(text).map(parseReplicaId);
  throw new InvalidArgumentError('Expected replica IDs such as 1 or 1,2, or all, or none.');
}

export const electionSubcommands = {
  priority: {
    description: "Sets this server's priority. The healthy voter with the highest priority leads.",
    argNames: ['<n>'],
    parse([text = '']: readonly string[]) {
      const priority = parsePriority(text);
      return applyAndReport((replica) => replica.setPriority(priority));
    },
  },
  veto: {
    description: 'With "on", this server steps down and refuses to lead. It still votes.',
    argNames: ['<on|off>'],
    parse([text = '']: readonly string[]) {
      if (!/^(on|off)$/i.test(text)) throw new InvalidArgumentError('Expected on or off.');
      const isVetoed = text.toLowerCase() === 'on';
      return applyAndReport((replica) => replica.setCanLead(!isVetoed));
    },
  },
  evict: {
    description:
      'Stops this server voting for the given members. To evict a leader, run it on a majority.',
    argNames: ['<ids|all|none>'],
    parse([text = '']: readonly string[]) {
      const from = parseTargets(text);
      return applyAndReport((replica) => replica.withholdVotes(from));
    },
  },
  'election-timeout': {
    description: 'Sets how long this server waits for a leader before it starts an election.',
    argNames: ['<ms>'],
    parse([text = '']: readonly string[]) {
      const timeoutMs = parseBoundedInteger(text, 100, 60_000);
      return applyAndReport((replica) => replica.setElectionTimeout(timeoutMs));
    },
  },
};
