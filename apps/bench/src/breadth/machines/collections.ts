/** A state with each kind of collection, for the sections that only list handlers. */
import type { Machine } from '@rsl/machine';
import { makeNestedRow, makeRow, type NestedRow, type Range, type Row } from './rows.ts';

export interface Collections {
  rows: Row[];
  ids: number[];
  map: Map<number, Row>;
  nested: Map<number, NestedRow>;
  byKey: Record<string, Row>;
}

/** `id` is that of some row, and differs from call to call. */
export type Handler = (state: Collections, id: number) => unknown;

/** Handlers that are measured in the same way. */
export interface Suite {
  readonly kind: 'commands' | 'queries';
  /** The collection that is filled. The others stay empty. */
  readonly field: keyof Collections;
  readonly size: number;
  /** If true, `--scale` does not apply. */
  readonly isSizeFixed?: boolean;
  /** How many calls run at the same time. Defaults to 1. */
  readonly width?: number;
  /** Defaults to `node`. */
  readonly through?: 'node' | 'client';
  /** Each title is also the handler's name in the machine. */
  readonly handlers: Readonly<Record<string, Handler>>;
}

/** The exports of a section that only lists handlers. */
export interface Suites {
  readonly suites: readonly Suite[];
  readonly machine: Machine<Collections, object, object>;
}

const createCollections = (): Collections => ({
  rows: [],
  ids: [],
  map: new Map(),
  nested: new Map(),
  byKey: {},
});

const adders: Record<keyof Collections, Handler> = {
  rows: ({ rows }, id) => rows.push(makeRow(id)),
  ids: ({ ids }, id) => ids.push(id),
  map: ({ map }, id) => map.set(id, makeRow(id)),
  nested: ({ nested }, id) => nested.set(id, makeNestedRow(id)),
  byKey: ({ byKey }, id) => (byKey[`key-${id}`] = makeRow(id)),
};

export const collectionsDefinition = {
  state: createCollections,
  commands: {
    /** Empties the state first if the range starts at 0. */
    fill(state: Collections, { before, field, from }: Range & Pick<Suite, 'field'>): void {
      if (from === 0) Object.assign(state, createCollections());
      for (let id = from; id < before; id += 1) adders[field](state, id);
    },
  },
  queries: {
    /** Covers the order of the items, and the fields that the measured commands change. */
    checksum({ byKey, ids, map, rows }: Collections): number {
      const allRows = [...rows, ...map.values(), ...Object.values(byKey)];
      const numbers = [...ids, ...allRows.flatMap(({ id, total }) => [id, total])];
      return numbers.reduce((checksum, number) => (Math.imul(checksum, 31) + number) | 0, 1);
    },
  },
};

/** Returns the argument of `defineMachine`, without `module`. */
export function definitionOf(suites: readonly Suite[]) {
  const handlersOf = (kind: Suite['kind']): Record<string, Handler> =>
    Object.assign(
      { ...collectionsDefinition[kind] },
      ...suites.filter((suite) => suite.kind === kind).map(({ handlers }) => handlers),
    );
  return {
    state: createCollections,
    commands: handlersOf('commands'),
    queries: handlersOf('queries'),
  };
}
