/** A small application, and the parts from which tests make variants of it. */
import { type CommandContext, defineMachine, type Machine } from '../../src/index.ts';

export interface Shop {
  total: number;
  count: number;
  /** `count` when the last session ended. */
  settled: number;
  items: Map<string, { stock: number }>;
  /** What `add` has returned for each call, so that a test can tell if history has changed. */
  results: Map<number, number>;
}

const state = (): Shop => ({
  total: 0,
  count: 0,
  settled: 0,
  items: new Map(),
  results: new Map(),
});

/** Returns a handler that adds `amount` to the total, and `step` to a field that it hides. */
export const adding =
  (amount: (context: CommandContext) => number, step = () => 1) =>
  (shop: Shop, call: number, context: CommandContext): number => {
    shop.total += amount(context);
    shop.count += step();
    shop.results.set(call, shop.total);
    return shop.total;
  };

const commands = {
  add: adding(() => 5),
  stock: (shop: Shop, name: string): number => shop.items.set(name, { stock: 1 }).size,
};

const current = {
  state,
  commands,
  queries: { state: (shop: Shop) => ({ ...shop, items: [...shop.items.keys()] }) },
  sessionEnded: (shop: Shop): void => void (shop.settled = shop.count),
};

/** The options of `defineMachine` in which a variant differs from the current one. */
export type Edit = Readonly<Record<string, unknown>>;

type Call = (args: unknown, options: { timeoutMs: number }) => Promise<unknown>;
export type ShopMachine = Machine<
  Shop,
  Record<'add' | 'stock', Call>,
  { state: (...args: Parameters<Call>) => Promise<Shop> }
>;

export const shopWith = (edit: Edit): ShopMachine =>
  defineMachine({ ...current, ...edit } as typeof current) as unknown as ShopMachine;

export const withAdd = (add: (typeof commands)['add']): Edit => ({
  commands: { ...commands, add },
});
