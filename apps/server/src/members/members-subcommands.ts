/** The subcommands that change the membership, shared by `rsl-server members` and RSL.MEMBERS. */
import type { GroupStatus, MembersEdit } from '@rsl/config-change';
import type { PeerAddress } from '@rsl/core';
import { InvalidArgumentError } from 'commander';
import { parseMemberList, splitMemberList } from './member-list.ts';

interface MembersSubcommand {
  readonly argNames: readonly `<${string}>`[];
  readonly description: string;
  /** Returns the change that `args` describes. Throws InvalidArgumentError if they are invalid. */
  parse(this: void, args: readonly string[], group: GroupStatus | undefined): MembersEdit;
}

/** `<members>` is `ID=HOST:PORT,…` and `<ids>` is `ID,…`. Each subcommand is one atomic change. */
export const membersSubcommands: Readonly<Record<string, MembersSubcommand>> = {
  add: {
    argNames: ['<members>'],
    description: 'Adds servers that were started with `rsl-server join`. Example: add 4=HOST:PORT',
    parse: ([members = '']) => ({ add: parseMemberList(members) }),
  },
  remove: {
    argNames: ['<ids>'],
    description: 'Removes members. Their servers then exit.',
    parse: ([ids = '']) => ({ remove: parseIds(ids) }),
  },
  replace: {
    argNames: ['<ids>', '<members>'],
    description: 'Removes and adds members in one change. Example: replace 3 4=HOST:PORT',
    parse: ([ids = '', members = '']) => ({ remove: parseIds(ids), add: parseMemberList(members) }),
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
    parse: ([id = '', address = ''], group) => ({
      move: parseMemberList(`${id}=${address}`).map((member) => mergeAddresses(member, group)),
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

export const findMembersSubcommand = (name: string): MembersSubcommand | undefined =>
  Object.hasOwn(membersSubcommands, name) ? membersSubcommands[name] : undefined;

/** Combines a member's new addresses with its current addresses for the other transports. */
function mergeAddresses(
  { addresses, id }: PeerAddress,
  group: GroupStatus | undefined,
): PeerAddress {
  const current = group?.members.find((member) => member.id === id)?.addresses;
  return { id, addresses: { ...current, ...addresses } };
}

function parseIds(text: string): readonly number[] {
  const ids = splitMemberList(text).map((part) => (/^\d{1,5}$/.test(part) ? Number(part) : 0));
  if (ids.every((id) => id >= 1 && id <= 65_535) && new Set(ids).size === ids.length) return ids;
  throw new InvalidArgumentError(`'${text}' is not ID or ID,ID,… (distinct IDs from 1 to 65535).`);
}
