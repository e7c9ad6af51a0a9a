/**
 * The order workload in PostgreSQL. Each command is one prepared statement, an indexed column
 * stands for the timer, and an outbox table holds the receipts to send.
 */
import type pg from 'pg';
import { catalogSize, initialStock, lowestPrice, schemas } from '../../typed/machines/shop.ts';
import type { OrderCommands } from '../../typed/shop.ts';

const definitions = [
  `CREATE TABLE items (id text PRIMARY KEY, stock bigint CHECK (stock >= 0), price integer)
    WITH (fillfactor = 80)`,
  'CREATE TABLE customers (id text PRIMARY KEY, spent bigint) WITH (fillfactor = 80)',
  `CREATE TABLE orders (id text PRIMARY KEY, customer text, lines jsonb, total integer,
    status text, created_at timestamptz, expiry timestamptz)`,
  'CREATE INDEX ON orders (customer)',
  'CREATE INDEX ON orders (expiry) WHERE expiry IS NOT NULL',
  'CREATE TABLE outbox (n bigserial PRIMARY KEY, id text, total integer)',
  `INSERT INTO items SELECT 'item-' || n, ${initialStock}, ${lowestPrice} + n
    FROM generate_series(0, ${catalogSize - 1}) n`,
  `INSERT INTO customers SELECT 'customer-' || n, 0 FROM generate_series(0, ${catalogSize - 1}) n`,
  'VACUUM ANALYZE items, customers',
  // Locking the items in the order of their IDs rules out deadlocks.
  `CREATE FUNCTION reserve(order_id text, buyer text, order_lines jsonb) RETURNS integer AS $$
    DECLARE amount integer := 0; line record;
    BEGIN
      FOR line IN
        SELECT * FROM jsonb_to_recordset(order_lines) AS (item text, count integer) ORDER BY item
      LOOP
        UPDATE items SET stock = stock - line.count WHERE id = line.item
          RETURNING amount + price * line.count INTO STRICT amount;
      END LOOP;
      INSERT INTO orders
        VALUES (order_id, buyer, order_lines, amount, 'reserved', now(), now() + '10 min');
      RETURN amount;
    END $$ LANGUAGE plpgsql`,
  `CREATE FUNCTION buy(order_id text, with_receipt boolean) RETURNS text AS $$
    DECLARE buyer text; amount integer;
    BEGIN
      UPDATE orders SET status = 'bought', expiry = NULL WHERE id = order_id
        RETURNING customer, total INTO STRICT buyer, amount;
      UPDATE customers SET spent = spent + amount WHERE id = buyer;
      IF with_receipt THEN INSERT INTO outbox (id, total) VALUES (order_id, amount); END IF;
      RETURN 'bought';
    END $$ LANGUAGE plpgsql`,
];

export async function createShop(client: pg.Client): Promise<void> {
  for (const definition of definitions) await client.query(definition);
}

/** The commands apply the same schemas as the shop's machine does. */
export function orderCommandsOf(client: pg.Client): OrderCommands {
  const run = (name: string, text: string, ...values: unknown[]) =>
    client.query({ name, text, values });
  return {
    reserve(order) {
      const { customer, id, lines } = schemas.reserve.parse(order);
      return run('reserve', 'SELECT reserve($1, $2, $3)', id, customer, JSON.stringify(lines));
    },
    buy(purchase) {
      const { id, withReceipt } = schemas.buy.parse(purchase);
      return run('buy', 'SELECT buy($1, $2)', id, withReceipt);
    },
    ship: (id) => run('ship', 'DELETE FROM orders WHERE id = $1', schemas.ship.parse(id)),
  };
}

/** Reads a page of the outbox and then deletes it, as a worker that delivers at least once does. */
export async function sendReceipts(client: pg.Client): Promise<number> {
  const { rows } = await client.query<{ n: string }>('SELECT * FROM outbox ORDER BY n LIMIT 1000');
  if (rows.length > 0)
    await client.query('DELETE FROM outbox WHERE n = ANY($1)', [rows.map(({ n }) => n)]);
  return rows.length;
}

export async function readTotals(client: pg.Client): Promise<Map<string, number>> {
  const { rows } = await client.query<{ id: string; total: string }>(`
    SELECT id, ${initialStock} - stock AS total FROM items
    UNION ALL SELECT id, spent FROM customers
    UNION ALL SELECT 'open orders', count(*) FROM orders`);
  return new Map(rows.map(({ id, total }) => [id, Number(total)]));
}
