import type { GroupStatus, MembersEdit } from '@rsl/config-change';
import type { PeerAddress } from '@rsl/core';
import { InvalidArgumentError } from 'commander';
import { parseMemberList } from './member-list.ts';

/** One way to change the members: the same words on the command line and in RSL.MEMBERS. */
interface MembersSubcommand {
  /** What follows its name. */
  readonly argNames: readonly `<${string}>`[];
  readonly description: string;
  /** Throws an InvalidArgumentError that says what is wrong with the words. */
  parse(this: void, words: readonly string[], now: GroupStatus | undefined): MembersEdit;
}

/** `<members>` is `ID=HOST:PORT,…` as in `--members`, `<ids>` is `ID,…`: always one change. */
export const membersSubcommands = {
  add: {
    argNames: ['<members>'],
    description: 'Adds who runs and is no member yet, as 4=HOST:PORT; see `rsl-server join`.',
    parse: ([members = '']) => ({ add: parseMemberList(members) }),
  },
  remove: {
    argNames: ['<ids>'],
    description: 'Removes members; their servers end by themselves.',
    parse: ([ids = '']) => ({ remove: idList(ids) }),
  },
  replace: {
    argNames: ['<ids>', '<members>'],
    description: 'Removes members and adds others, in one change: 3 4=HOST:PORT.',
    parse: ([ids = '', members = '']) => ({ remove: idList(ids), add: parseMemberList(members) }),
  },
  promote: {
    argNames: ['<ids>'],
    description: 'Observers are to vote.',
    parse: ([ids = '']) => ({ promote: idList(ids) }),
  },
  demote: {
    argNames: ['<ids>'],
    description: 'Voters are to be observers: they replicate and serve, and never count.',
    parse: ([ids = '']) => ({ demote: idList(ids) }),
  },
  address: {
    argNames: ['<id>', '<address>'],
    description: 'A member is reached at another HOST:PORT from now on; nobody restarts.',
    parse: ([id = '', address = ''], now) => ({
      move: parseMemberList(`${id}=${address}`).map((member) => moved(member, now)),
    }),
  },
  renew: {
    argNames: ['<ids>'],
    description: 'Members that lost their disk, and run with an empty one, vote again.',
    parse: ([ids = '']) => ({ renew: idList(ids) }),
  },
  cookie: {
    argNames: ['<text>'],
    description: 'Keeps a text of yours with the members, at most 8 KiB.',
    parse: ([cookie = '']) => ({ cookie }),
  },
} as const satisfies Readonly<Record<string, MembersSubcommand>>;

export type MembersSubcommandName = keyof typeof membersSubcommands;

/** Undefined for a name that is none. */
export const findMembersSubcommand = (name: string): MembersSubcommand | undefined =>
  Object.hasOwn(membersSubcommands, name)
    ? membersSubcommands[name as MembersSubcommandName]
    : undefined;

/** Where clients with sessions reach it stays, unless that is said too. */
function moved({ addresses, id }: PeerAddress, now: GroupStatus | undefined): PeerAddress {
  const before = now?.members.find((member) => member.id === id)?.addresses;
  return { id, addresses: { ...before, ...addresses } };
}

function idList(text: string): readonly number[] {
  const ids = text.split(',').map((part) => (/^\d{1,5}$/.test(part) ? Number(part) : 0));
  if (ids.every((id) => id >= 1 && id <= 65_535) && new Set(ids).size === ids.length) return ids;
  throw new InvalidArgumentError(`'${text}' is not ID or ID,ID,… with different ids of 1 … 65535.`);
}
