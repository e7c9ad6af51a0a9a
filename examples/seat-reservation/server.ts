/** One of three servers: `node dist/server.js ID [create-group]`. The README lists the settings. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { ApplicationError, isRslError, startNode } from '@rsl/node';
import { theater } from './theater.ts';

const id = Number(process.argv[2]);
const { HOLD_MS = 60_000, MAIL_KEY = '', MAIL_URL, MEMBERS, PORT = 8_000 + id } = process.env;
const localMembers = { 1: '127.0.0.1:7001', 2: '127.0.0.1:7002', 3: '127.0.0.1:7003' };
const page = readFileSync(new URL('../index.html', import.meta.url));

const node = await startNode({
  machine: theater,
  id,
  members: MEMBERS === undefined ? localMembers : JSON.parse(MEMBERS),
  dataDir: `data/${id}`,
  effects: {
    // Runs until it succeeds, and may run again. The mail service drops repeats by their key.
    async sendEmail(email, { id: key, signal }) {
      if (MAIL_URL === undefined) return console.log(`email to ${email.to}: ${email.text}`);
      const headers = new Headers({ authorization: `Bearer ${MAIL_KEY}`, 'idempotency-key': key });
      const body = new Blob([JSON.stringify(email)], { type: 'application/json' });
      const reply = await fetch(MAIL_URL, { method: 'POST', headers, body, signal });
      const summary = `the mail service replied ${reply.status}: ${await reply.text()}`;
      if (reply.status === 422) console.error(`giving up on email ${key}; ${summary}`);
      else if (!reply.ok) throw new Error(summary);
    },
  },
});

async function stream({ socket }: IncomingMessage, response: ServerResponse) {
  const disconnect = new AbortController();
  socket.setKeepAlive(true, 30_000); // Closes the socket if the browser vanishes.
  socket.once('close', () => disconnect.abort());
  response.writeHead(200, { 'content-type': 'text/event-stream', connection: 'close' });
  // While this loop waits for a slow browser, the watch keeps only the newest result.
  for await (const seats of node.watch.seats(undefined, { signal: disconnect.signal }))
    if (!response.write(`data: ${JSON.stringify(seats)}\n\n`))
      await once(response, 'drain', { signal: disconnect.signal });
}

async function handle(request: IncomingMessage, response: ServerResponse) {
  const send = (status: number, body: object) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  const route = `${request.method} ${request.url?.split('?')[0]}`;
  try {
    if (route === 'GET /') response.setHeader('content-type', 'text/html').end(page);
    else if (route === 'GET /seats') await stream(request, response).finally(() => response.end());
    else if (route !== 'POST /holds' && route !== 'POST /bookings') send(404, { message: route });
    else if (Number(request.headers['content-length']) <= 1_000) {
      const args = { ...JSON.parse(await text(request)), holdMs: Number(HOLD_MS) };
      send(200, await (route === 'POST /holds' ? node.commands.hold : node.commands.book)(args));
    } else send(413, { message: 'send a content-length of at most 1000' });
  } catch (error) {
    if (response.headersSent) return; // The stream of seats ends, and the browser reconnects.
    if (error instanceof ApplicationError) send(409, { code: error.code, message: error.message });
    else if (error instanceof SyntaxError || isRslError(error, 'RSL_INVALID_ARGUMENT'))
      send(400, { message: error.message });
    else send(503, { message: 'repeat the request, on any server', cause: String(error) });
  }
}

const server = createServer((request, response) => void handle(request, response));
await once(server.listen(Number(PORT), '127.0.0.1'), 'listening');
for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => void node.close());
node.once('stopped', ({ error }) => {
  server.close().closeAllConnections();
  if (error !== undefined) throw error;
});
if (process.argv[3] === 'create-group') await node.createGroup(); // Only once for each group.
console.log(`open http://127.0.0.1:${PORT}`);
