/**
 * Commands that use no stored data. The connection normally answers them itself. Inside a
 * transaction, the state machine runs them.
 */
import { notAnInteger, formatWrongArity } from '../state/error-messages.ts';
import { parseInteger } from '../state/integers.ts';
import { CommandError, type StateCommand } from './command.ts';

const noKeys = [0, 0, 0] as const; // First key, last key and step, as in COMMAND INFO.
const defaults = { kind: 'pure', keys: noKeys, flags: ['fast'], group: 'connection' } as const;

export const statelessCommands: readonly StateCommand[] = [
  {
    ...defaults,
    name: 'ping',
    id: 2,
    version: 1,
    arity: -1,
    summary: 'Returns PONG, or the argument if there is one.',
    estimate: 'argument-size-only',
    execute(_, args, reply) {
      if (args.count > 1) throw new CommandError(formatWrongArity('ping'));
      if (args.count === 0) reply.simple('PONG');
      else reply.bulk(args.text(0));
    },
  },
  {
    ...defaults,
    name: 'echo',
    id: 3,
    version: 1,
    arity: 2,
    summary: 'Returns the argument.',
    estimate: 'argument-size-only',
    execute: (_, args, reply) => reply.bulk(args.text(0)),
  },
  {
    ...defaults,
    name: 'unwatch',
    id: 5,
    version: 1,
    arity: 1,
    flags: ['noscript', 'fast'],
    group: 'transactions',
    summary: 'Stops watching all keys.',
    estimate: 'argument-size-only',
    execute: (_, _args, reply) => reply.simple('OK'),
  },
  {
    ...defaults,
    name: 'select',
    id: 4,
    version: 1,
    arity: 2,
    summary: 'Selects a database.',
    differenceFromRedis: 'Only database 0 exists.',
    estimate: 'argument-size-only',
    execute(_, args, reply) {
      const database = parseInteger(args.text(0));
      if (database === undefined) throw new CommandError(notAnInteger);
      if (database < -(2 ** 31) || database >= 2 ** 31) {
        // The wording, including the missing "be", matches Redis.
        throw new CommandError(
          'ERR value is out of range, value must between -2147483648 and 2147483647',
        );
      }
      if (database !== 0) throw new CommandError('ERR DB index is out of range');
      reply.simple('OK');
    },
  },
];
