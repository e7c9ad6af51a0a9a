/** Changes that a developer might deploy without a second thought, and what must come of each. */
import type { CommandContext } from '../../src/index.ts';
import { adding, commands, type Edit, migrate, type Shop, state, withAdd } from './releases.ts';

export interface Change {
  readonly name: string;
  readonly edit: Edit;
  /** `safe`, or what the `<code>: <message>` of the refused start must match. */
  readonly verdict: 'safe' | RegExp;
  /**
   * The verdict if a snapshot covers the whole log, so that a start replays nothing. `diverges` is
   * safe if all members restart at once. In a rolling deploy, the first one must stop instead.
   */
  readonly afterSnapshot?: 'safe' | 'diverges';
  /** A command that only the new release has, and one that only the previous release has. */
  readonly adds?: string;
  readonly removes?: string;
  /** Fields that the state must have after a safe deploy. */
  readonly fields?: Partial<Shop>;
  /** A later release, which is deployed in the same way and must be safe. */
  readonly next?: Edit;
}

const { add, stock, unused } = commands;
const withFields = (fields: object): Edit => ({
  state: () => ({ ...state(), ...structuredClone(fields) }),
});
const withMigration = (migration: (shop: Shop) => void): Edit => ({
  version: 4,
  migrate: { ...migrate, 4: migration },
});
const setFee = (shop: Shop): void => void (shop['fee'] = 2);

function failOnRealData(shop: Shop): void {
  if (shop.items.size > 0) throw new Error('an item has no price');
}

export const bugFix: Change = {
  name: 'fix a command as documented, and later delete its old behavior',
  edit: { version: 4, ...withAdd(adding(({ version }: CommandContext) => (version < 4 ? 5 : 10))) },
  verdict: 'safe',
  next: { version: 4, ...withAdd(adding(() => 10)) },
};

const commandChanges: readonly Change[] = [
  {
    name: 'edit a command so that its result changes',
    edit: withAdd(adding(() => 10)),
    verdict: /^RSL_REPLAY_MISMATCH: .*other results.*the command add/,
    afterSnapshot: 'diverges',
  },
  {
    name: 'edit a command so that only the state changes',
    edit: withAdd(
      adding(
        () => 5,
        () => 2,
      ),
    ),
    verdict: /^RSL_REPLAY_MISMATCH: .*the command add/,
    afterSnapshot: 'diverges',
  },
  {
    name: 'refactor a command',
    edit: {
      commands: {
        unused,
        stock,
        add(shop: Shop, call: number) {
          const total = shop.total + 5;
          Object.assign(shop, { total, count: shop.count + 1 }).results.set(call, total);
          return total;
        },
      },
    },
    verdict: 'safe',
  },
  {
    name: 'reorder the writes of a command',
    edit: withAdd((shop, call) => {
      const total = shop.total + 5;
      shop.results.set(call, total);
      return Object.assign(shop, { count: shop.count + 1, total }).total;
    }),
    verdict: /^RSL_REPLAY_MISMATCH: .*the command add/,
    afterSnapshot: 'diverges',
  },
  bugFix,
  {
    name: 'add a command',
    edit: { commands: { ...commands, restock: stock } },
    verdict: 'safe',
    adds: 'restock',
  },
  {
    name: 'rename a command',
    edit: { commands: { add, unused, restock: stock } },
    verdict: /^RSL_INCOMPATIBLE: .*command stock/,
    afterSnapshot: 'safe',
    adds: 'restock',
    removes: 'stock',
  },
  {
    name: 'remove a command',
    edit: { commands: { add, unused } },
    verdict: /^RSL_INCOMPATIBLE: .*command stock/,
    afterSnapshot: 'safe',
    removes: 'stock',
  },
  {
    name: 'remove an unused command',
    edit: { commands: { add, stock } },
    verdict: 'safe',
    removes: 'unused',
  },
];

const fieldChanges: readonly Change[] = [
  {
    name: 'add a field',
    edit: withFields({ fee: 2 }),
    verdict: /^RSL_INCOMPATIBLE: .*state\.fee is new/,
  },
  {
    name: 'add a field with a migration',
    edit: { ...withFields({ fee: 2 }), ...withMigration(setFee) },
    verdict: 'safe',
    fields: { fee: 2 },
  },
  {
    name: 'rename a field',
    edit: withFields({ limits: { perDay: 100 } }),
    verdict: /^RSL_INCOMPATIBLE: .*state\.limits\.daily is missing/,
  },
  {
    name: 'remove a field',
    edit: withFields({ limits: {} }),
    verdict: /^RSL_INCOMPATIBLE: .*state\.limits\.daily is missing/,
  },
  {
    name: 'change the type of a field',
    edit: withFields({ limits: { daily: 100n } }),
    verdict: /^RSL_INCOMPATIBLE: .*state\.limits\.daily has changed from number to bigint/,
  },
  {
    name: 'change the initial value of a field',
    edit: withFields({ total: 1 }),
    verdict: /^RSL_INCOMPATIBLE: .*state\.total has another value/,
    afterSnapshot: 'safe',
  },
  {
    name: 'reorder the fields',
    edit: { state: () => Object.fromEntries(Object.entries(state()).reverse()) },
    verdict: 'safe',
  },
];

const hookChanges: readonly Change[] = [
  {
    name: 'edit a hook',
    edit: { sessionEnded: (shop: Shop) => void (shop.settled = shop.total) },
    verdict: /^RSL_REPLAY_MISMATCH: .*hook sessionEnded/,
    afterSnapshot: 'diverges',
  },
  {
    name: 'remove a hook',
    edit: { sessionEnded: undefined },
    verdict: /^RSL_INCOMPATIBLE: .*hook sessionEnded/,
  },
];

const versionChanges: readonly Change[] = [
  { name: 'add a migration', edit: withMigration(setFee), verdict: 'safe', fields: { fee: 2 } },
  {
    name: 'add a migration that throws on the real data',
    edit: withMigration(failOnRealData),
    verdict: /^RSL_UPGRADE_FAILED: .*migration 4.*an item has no price/,
  },
  {
    name: 'add a migration to the current version',
    edit: { migrate: { ...migrate, 3: setFee } },
    verdict: /^RSL_INCOMPATIBLE: .*migration 3/,
  },
  {
    name: 'add a migration without raising the version',
    edit: { migrate: { ...migrate, 4: setFee } },
    verdict: /^RSL_INVALID_OPTION: migrate\.4/,
  },
  {
    name: 'edit a migration',
    edit: { migrate: { 2: (shop: Shop) => void (shop['currency'] = 'USD') } },
    verdict: /^RSL_INCOMPATIBLE: .*earlier migration.*state\.currency/,
    afterSnapshot: 'safe',
  },
  {
    name: 'remove a migration',
    edit: { migrate: {} },
    verdict: /^RSL_INCOMPATIBLE: .*migration 2/,
  },
  { name: 'raise the version', edit: { version: 4 }, verdict: 'safe' },
  {
    name: 'lower the version',
    edit: { version: 2 },
    verdict: /^RSL_INCOMPATIBLE: .*version 3.*version 2/,
  },
];

export const changes = [...commandChanges, ...fieldChanges, ...hookChanges, ...versionChanges];
