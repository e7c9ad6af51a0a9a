/** Metadata for MULTI, EXEC, DISCARD and WATCH. `Connection` implements the commands themselves. */
import type { TransactionCommand } from './command-types.ts';

/** The `read-only` role is enough, because each queued command has its own role check. */
const common = {
  keys: [0, 0, 0], // No key arguments.
  flags: ['noscript', 'fast'],
  group: 'transactions',
  role: 'read-only',
} as const;

export const transactionCommands: readonly TransactionCommand[] = [
  { ...common, kind: 'multi', name: 'multi', arity: 1, summary: 'Starts a transaction.' },
  {
    ...common,
    kind: 'exec',
    name: 'exec',
    flags: ['noscript'],
    arity: 1,
    summary: 'Executes all commands of a transaction, or none if a watched key has changed.',
  },
  { ...common, kind: 'discard', name: 'discard', arity: 1, summary: 'Discards a transaction.' },
  {
    ...common,
    kind: 'watch',
    name: 'watch',
    arity: -2,
    keys: [1, -1, 1], // Every argument is a key.
    summary: 'Makes the next EXEC fail if any of the keys changes.',
    differenceFromRedis:
      'If you watch a key that does not exist, EXEC can fail even though the key was never ' +
      'created. This can happen if more than 16,384 other keys are removed between WATCH and EXEC.',
  },
];
