/**
 * A machine whose results can depend on the JavaScript runtime, and the runtimes that it runs on.
 * Each entry of its ledger has a digest of all entries so far, so one answer identifies a history.
 */
import { ApplicationError, type Slot } from '@rsl/core';
import { type CommandContext, defineMachine, effect } from '@rsl/machine';

export interface Runtime {
  readonly name: string;
  /** Runtimes of the same dialect compute the same results, whatever their names. */
  readonly dialect: number;
}

export const runtimes = {
  old: { name: 'runtime old', dialect: 0 },
  patched: { name: 'runtime patched', dialect: 0 },
  next: { name: 'runtime next', dialect: 1 },
  foreign: { name: 'runtime foreign', dialect: 2 },
} as const satisfies Record<string, Runtime>;

/**
 * - `plain` appends the same entry on every runtime, and `refused` fails on every runtime.
 * - `computed` appends an entry that depends on the dialect.
 * - `parsed` fails in one dialect, and appends the same entry in the others.
 */
export type AppendKind = 'plain' | 'refused' | 'computed' | 'parsed';

export interface Append {
  readonly id: number;
  readonly kind: AppendKind;
  readonly hasEffect: boolean;
}

/** The end of the ledger. Results, errors, queries, watches and effects all carry one. */
export interface Head {
  readonly length: number;
  readonly digest: number;
  /** The slot of the last entry. In an error, the slot of the command that failed. */
  readonly slot: Slot;
}

export interface Entry extends Head {
  readonly id: number;
  readonly hasEffect: boolean;
}

interface Ledger {
  readonly entries: Entry[];
}

export const emptyHead: Head = { length: 0, digest: 0, slot: 0 };

function outcomeOf({ id, kind }: Append, dialect: number): number | 'refused' {
  if (kind === 'refused' || (kind === 'parsed' && id % 3 === dialect)) return 'refused';
  return 4 * id + (kind === 'computed' ? dialect : 0);
}

function headOf({ entries }: Ledger): Head {
  const { digest, length, slot } = entries.at(-1) ?? emptyHead;
  return { length, digest, slot };
}

/** `onDependent` is called with the slot of each command whose outcome depends on the dialect. */
export function defineLedger({ dialect }: Runtime, onDependent: (slot: Slot) => void) {
  function append(state: Ledger, call: Append, context: CommandContext<{ announce: Head }>): Head {
    const { hasEffect, id, kind } = call;
    const { effects, slot } = context;
    const previous = headOf(state);
    if (kind === 'computed' || kind === 'parsed') onDependent(slot);
    const value = outcomeOf(call, dialect);
    if (value === 'refused')
      throw new ApplicationError('refused', 'the entry is refused', { ...previous, slot });
    const digest = (Math.imul(previous.digest, 0x01_00_01_93) + value) >>> 0;
    const head = { length: previous.length + 1, digest, slot };
    state.entries.push({ ...head, id, hasEffect });
    if (hasEffect) effects.announce(head);
    return head;
  }
  return defineMachine({
    state: (): Ledger => ({ entries: [] }),
    effects: { announce: effect<Head>() },
    commands: { append },
    queries: { head: headOf, entries: ({ entries }: Ledger) => entries },
  });
}

export type LedgerMachine = ReturnType<typeof defineLedger>;
