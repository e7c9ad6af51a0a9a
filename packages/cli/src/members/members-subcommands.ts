/** The subcommands of `rsl members` that change the membership. */
import type { PeerAddress } from '@rsl/core';
import type { MemberAddresses } from '@rsl/node';
import type { MembersChange } from '@rsl/node/internal';
import { InvalidArgumentError } from 'commander';
import { parseMemberList, splitMemberList } from './member-list.ts';

interface MembersSubcommand {
  readonly argNames: readonly `<${string}>`[];
  readonly description: string;
  /** Returns the change that `args` describes. Throws InvalidArgumentError if they are invalid. */
  parse(this: void, args: readonly string[], current: readonly PeerAddress[]): MembersChange;
}

/** `<members>` is `ID=HOST:PORT,…` and `<ids>` is `ID,…`. Each subcommand is one atomic change. */
export const membersSubcommands: Readonly<Record<string, MembersSubcommand>> = {
  add: {
    argNames: ['<members>'],
    description:
      'Adds nodes that are running with an empty data directory. Example: add 4=HOST:PORT',
    parse: ([members = '']) => ({ add: byId(parseMemberList(members)) }),
  },
  remove: {
    argNames: ['<ids>'],
    description: 'Removes members. Their nodes then stop.',
    parse: ([ids = '']) => ({ remove: parseIds(ids) }),
  },
  replace: {
    argNames: ['<ids>', '<members>'],
    description: 'Removes and adds members in one change. Example: replace 3 4=HOST:PORT',
    parse: ([ids = '', members = '']) => ({
      remove: parseIds(ids),
      add: byId(parseMemberList(members)),
    }),
  },
  promote: {
    argNames: ['<ids>'],
    description: 'Turns observers into voters.',
    parse: ([ids = '']) => ({ promote: parseIds(ids) }),
  },
  demote: {
    argNames: ['<ids>'],
    description: 'Turns voters into observers, which replicate and serve clients but do not vote.',
    parse: ([ids = '']) => ({ demote: parseIds(ids) }),
  },
  address: {
    argNames: ['<id>', '<address>'],
    description: 'Changes the HOST:PORT at which a member is reached, without any restart.',
    parse: ([id = '', address = ''], current) => ({
      move: byId(
        parseMemberList(`${id}=${address}`).map((m) => mergeAddresses(m, current, address)),
      ),
    }),
  },
  renew: {
    argNames: ['<ids>'],
    description: 'Restores the vote of members that restarted with an empty disk.',
    parse: ([ids = '']) => ({ renew: parseIds(ids) }),
  },
  cookie: {
    argNames: ['<text>'],
    description: 'Stores up to 8 KiB of application-defined text with the membership.',
    parse: ([cookie = '']) => ({ cookie }),
  },
};

const byId = (members: readonly PeerAddress[]): MemberAddresses =>
  Object.fromEntries(members.map(({ addresses, id }) => [id, addresses]));

/** Keeps a member's other addresses. Clients follow only if they share the port that moves. */
function mergeAddresses(moved: PeerAddress, members: readonly PeerAddress[], text: string) {
  const current = members.find(({ id }) => id === moved.id)?.addresses ?? {};
  const { client, rdma, tcp } = current;
  // A member that has a TCP address serves no clients at its RDMA address.
  const shared = moved.addresses['tcp'] === undefined ? [tcp ? undefined : rdma] : [tcp, rdma];
  const isKept = client !== undefined && !text.includes('/') && !shared.includes(client);
  return { ...moved, addresses: { ...current, ...moved.addresses, ...(isKept && { client }) } };
}

function parseIds(text: string): readonly number[] {
  const ids = splitMemberList(text).map((part) => (/^\d{1,5}$/.test(part) ? Number(part) : 0));
  if (ids.every((id) => id >= 1 && id <= 65_535) && new Set(ids).size === ids.length) return ids;
  throw new InvalidArgumentError(`'${text}' is not ID or ID,ID,… (distinct IDs from 1 to 65535).`);
}
