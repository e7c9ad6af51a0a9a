/** The sample data of `rsl-bench breadth`, and the handlers of a machine that has a table of it. */

/** About 87 bytes as JSON. */
export interface Row {
  id: number;
  name: string;
  city: string;
  total: number;
  open: boolean;
}

export interface NestedRow extends Row {
  createdAt: Date;
  tags: string[];
  lines: { item: string; count: number }[];
}

/** The IDs of some rows. */
export interface Range {
  readonly from: number;
  readonly before: number;
}

export const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));

export const makeRow = (id: number): Row => ({
  id,
  name: `customer number ${id}`,
  city: `city-${id % 50}`,
  total: Math.imul(id + 1, 2_654_435_761) >>> 18,
  open: id % 3 === 0,
});

export const makeNestedRow = (id: number): NestedRow => ({
  ...makeRow(id),
  createdAt: new Date(1.7e12 + id * 1_000),
  tags: [`a${id % 5}`, `b${id % 7}`],
  lines: [{ item: `item-${id % 99}`, count: 1 + (id % 4) }],
});

export interface Table {
  readonly rows: Map<number, Row>;
  counter: number;
}

export const tableDefinition = {
  state: (): Table => ({ rows: new Map(), counter: 0 }),
  commands: {
    fill({ rows }: Table, { before, from }: Range): void {
      for (let id = from; id < before; id += 1) rows.set(id, makeNestedRow(id));
    },
    add: (state: Table, amount: number): number => (state.counter += amount),
    put({ rows }: Table, row: Row): number {
      rows.set(row.id, row);
      return rows.size;
    },
  },
  queries: {
    row: ({ rows }: Table, id: number): Row | undefined => rows.get(id),
    size: ({ rows }: Table): number => rows.size,
  },
};

export function createFilledTable(count: number): Table {
  const state = tableDefinition.state();
  tableDefinition.commands.fill(state, { from: 0, before: count });
  return state;
}

/** A migration that changes every row. */
export function convertToCents({ rows }: Table): void {
  for (const row of rows.values()) Object.assign(row, { currency: 'EUR', total: 100 * row.total });
}
