/** Two releases of a small application that holds account balances, for the upgrade test. */
import type { TypedStateMachine } from '@rsl/core';

interface Deposit {
  readonly kind: 'deposit';
  readonly account: string;
}

/** Moves the whole balance of one account to another. Version 2 introduces this command. */
interface Transfer {
  readonly kind: 'transfer';
  readonly from: string;
  readonly to: string;
}

export type LedgerCommand = Deposit | Transfer;

type Balances = [account: string, balance: number][];
type SnapshotV2 = { readonly balances: Balances; readonly transfers: number };

export function createLedgerV1(): TypedStateMachine<Deposit, number, Balances> {
  let balances = new Map<string, number>();
  return {
    commandVersion: ({ kind }) => (kind === 'deposit' ? 1 : undefined),
    execute: ({ account }) => add(balances, account, 1),
    snapshot: () => [...balances],
    restore(saved) {
      balances = new Map(saved);
    },
  };
}

/** Adds a command, and a counter that needs a new snapshot format. */
export function createLedgerV2(): TypedStateMachine<LedgerCommand, number, Balances | SnapshotV2> {
  let balances = new Map<string, number>();
  let transfers = 0;
  return {
    version: 2,
    commandVersion: ({ kind }) => ({ deposit: 1, transfer: 2 })[kind],
    execute(command) {
      if (command.kind === 'deposit') return add(balances, command.account, 1);
      const amount = balances.get(command.from) ?? 0;
      balances.delete(command.from);
      transfers += 1;
      return add(balances, command.to, amount);
    },
    snapshot: (version) => (version < 2 ? [...balances] : { balances: [...balances], transfers }),
    restore(saved, version) {
      const state = (version < 2 ? { balances: saved, transfers: 0 } : saved) as SnapshotV2;
      balances = new Map(state.balances);
      transfers = state.transfers;
    },
  };
}

function add(balances: Map<string, number>, account: string, amount: number): number {
  const balance = (balances.get(account) ?? 0) + amount;
  balances.set(account, balance);
  return balance;
}
