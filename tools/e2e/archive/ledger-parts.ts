/** What the releases of the suite's machine share. */

export interface Ledger {
  readonly ids: number[];
  isMigrated: boolean;
}

export const state = (): Ledger => ({ ids: [], isMigrated: false });

export const commands = {
  add: ({ ids }: Ledger, id: number, { slot }: { readonly slot: number }) => ({
    index: ids.push(id) - 1,
    slot,
  }),
};

export const queries = {
  ids: ({ ids }: Ledger, from: number): number[] => ids.slice(from, from + 10_000),
  isMigrated: ({ isMigrated }: Ledger): boolean => isMigrated,
};
