/** Machines for the tests of `simulateMachine`. */
import assert from 'node:assert/strict';
import { ApplicationError } from '@rsl/core';
import { defineMachine, type State } from '@rsl/machine';
import { type SimulateMachineOptions, SimulationFailedError } from '@rsl/simulator';

const createAccount = () => ({ balance: 100n, payees: new Set<string>() });

const names = ['anna', 'ben', 'cora'];

export const createBank = ({ allowsOverdraft }: { readonly allowsOverdraft: boolean }) =>
  defineMachine({
    state: () => ({ accounts: new Map(names.map((name) => [name, createAccount()])) }),
    commands: {
      transfer(state, { from, to, amount }: { from: string; to: string; amount: bigint }) {
        const [payer, payee] = [state.accounts.get(from), state.accounts.get(to)];
        if (!payer || !payee) throw new ApplicationError('no-such-account', 'no such account');
        if (payer.balance < amount && !allowsOverdraft)
          throw new ApplicationError('insufficient-funds', `${from} cannot pay ${amount}`);
        payer.balance -= amount;
        payee.balance += amount;
        payer.payees.add(to);
        return payer.balance;
      },
      forgetPayees(state) {
        for (const { payees } of state.accounts.values()) payees.clear();
      },
    },
    queries: { balance: (state, name: string) => state.accounts.get(name)?.balance },
  });

export const bank = createBank({ allowsOverdraft: false });

export const bankOptions: SimulateMachineOptions<typeof bank> = {
  command(random) {
    if (random.chance(5)) return { name: 'forgetPayees' };
    const amount = BigInt(random.nextInt(60));
    return { name: 'transfer', args: { from: random.pick(names), to: random.pick(names), amount } };
  },
  query: (random) => ({ name: 'balance', args: random.pick(names) }),
  invariant({ accounts }: State<typeof bank>) {
    for (const [name, { balance }] of accounts) assert.ok(balance >= 0n, `${name} is overdrawn`);
    return [...accounts.values()].reduce((sum, { balance }) => sum + balance, 0n) === 300n;
  },
};

export async function failureOf(run: Promise<unknown>): Promise<SimulationFailedError> {
  const outcome = await run.catch((error: unknown) => error);
  if (outcome instanceof SimulationFailedError) return outcome;
  throw outcome instanceof Error ? outcome : new Error('the simulation found no bug');
}
