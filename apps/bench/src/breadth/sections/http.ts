/** An HTTP server with a client of RSL behind it, against the same server with a `Map`. */
import http from 'node:http';
import { json } from 'node:stream/consumers';
import { listen, loopback } from '../echo-server.ts';
import { createFilledTable, makeRow, type Row, tableDefinition } from '../machines/rows.ts';
import { table } from '../machines/table.ts';
import { fill, startWithClient } from '../nodes.ts';
import type { Section } from '../section.ts';
import { type Meter, repeat } from '../timing.ts';

const size = 1_000;

export async function run(section: Section): Promise<void> {
  const { client, node } = await startWithClient(section, table);
  await fill(node.commands.fill, size);
  const { commands, queries } = tableDefinition;
  const plain = createFilledTable(size);
  const post = await serve({
    '/rsl/get': (id: number) => client.queries.row(id),
    '/rsl/put': (row: Row) => client.commands.put(row),
    '/plain/get': (id: number) => queries.row(plain, id),
    '/plain/put': (row: Row) => commands.put(plain, row),
  });
  // The rows stay equal in both states, because the gets come first and the puts only replace.
  for (const [name, bodyOf] of [
    ['get', (n: number) => n % size],
    ['put', (n: number) => makeRow(n % size)],
  ] as const)
    for (const width of [64, 1]) {
      const send = (path: string, rounds: number): Meter =>
        repeat((n) => post(`${path}/${name}`, bodyOf(n)), { width, rounds });
      await section.measure(`${name}, ${width} at a time (floor: a Map behind the server)`, {
        rsl: send('/rsl', /* rounds */ 30),
        floor: send('/plain', /* rounds */ 8),
      });
    }
}

/** Starts a server that takes and returns JSON, and returns a function that calls it. */
async function serve(routes: Record<string, (body: never) => unknown>) {
  const server = http.createServer((request, response) => {
    json(request)
      .then((body) => routes[request.url ?? '']?.(body as never))
      .then((result) => response.end(JSON.stringify(result)))
      .catch((error: unknown) => response.destroy(error as Error));
  });
  const agent = new http.Agent({ keepAlive: true });
  const options = { host: loopback, port: await listen(server), method: 'POST', agent };
  return (path: string, body: unknown): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const request = http.request({ ...options, path }, (response) => resolve(json(response)));
      request.on('error', reject).end(JSON.stringify(body));
    });
}
