/** The HTTP API and the page. Every server can take every request. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { ApplicationError, InvalidArgumentError, RslError, type RslNode } from '@rsl/node';
import Fastify from 'fastify';
import type { theater } from './theater.ts';

type Claim = { seat: number; token: string };
const page = readFileSync(new URL('../index.html', import.meta.url));

export function createApi({ commands, watch }: RslNode<typeof theater>, holdMs: number) {
  const app = Fastify({ bodyLimit: 1_000 });
  app.get('/', (_, reply) => reply.type('text/html').send(page));
  // The machine's schemas check the bodies.
  app.post<{ Body: Claim }>('/holds', ({ body }) => commands.hold({ ...body, holdMs }));
  app.post<{ Body: Claim & { email: string } }>('/bookings', ({ body }) => commands.book(body));

  app.get('/seats', async ({ socket }, reply) => {
    const [{ raw }, disconnect] = [reply.hijack(), new AbortController()];
    const { signal } = disconnect;
    socket.setKeepAlive(true, 30_000); // Closes the socket if the browser vanishes.
    socket.once('close', () => disconnect.abort());
    raw.writeHead(200, { 'content-type': 'text/event-stream', connection: 'close' });
    try {
      // While this loop waits for a slow browser, the watch keeps only the newest result.
      for await (const seats of watch.seats(undefined, { signal }))
        if (!raw.write(`data: ${JSON.stringify(seats)}\n\n`)) await once(raw, 'drain', { signal });
    } catch (error) {
      if (!signal.aborted) console.error(error);
    }
    raw.end(); // The browser reconnects.
  });

  return app.setErrorHandler((error, _, reply) => {
    if (!(error instanceof ApplicationError || error instanceof RslError)) throw error;
    const { code, message } = error;
    if (error instanceof ApplicationError) return reply.code(409).send({ code, message });
    if (error instanceof InvalidArgumentError) return reply.code(400).send({ code, message });
    if (code === 'RSL_OVERLOADED') reply.header('retry-after', 1);
    else console.error(error); // A line for each refusal would add to an overload.
    // After a 503, the caller repeats its request with the same token, on any server.
    return reply.code(error.outcome === 'executed' ? 500 : 503).send({ code });
  });
}
