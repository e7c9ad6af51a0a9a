/**
 * Serves the dashboard of `npm start` at a URL that outlives any replica. It forwards requests to
 * the admin port of a running replica, and adds the demo's own actions under /demo/.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { findRequestForgery } from '@rsl/admin';
import { loadDescription } from './demo-load.mjs';

export const defaultDashboardPort = 8400;
const bodyBytesMax = 4_096;
const readTimeoutMs = 5_000;
const actionTimeoutMs = 90_000;
const hopHeaders = ['connection', 'keep-alive', 'transfer-encoding', 'content-length', 'date'];

export class DemoServer {
  #cluster;
  /** The page and its files by path, so that it can be reloaded while all replicas are down. */
  #files = new Map();
  /** The replica that last provided data. Actions go there too, because the page names it. */
  #source;
  #server = createServer({ requestTimeout: 10_000 }, (request, response) => {
    void this.#respond(request)
      .catch((error) => reply(502, `The demo cannot complete the request: ${error.message}.`))
      .then(({ status, headers, body }) => response.writeHead(status, headers).end(body));
  });

  /** `cluster` has `replicas`, `load` and `restart(id)`. */
  constructor(cluster) {
    this.#cluster = cluster;
    this.#server.maxConnections = 256;
  }

  /** Returns the URL. Without `port`, uses the default port, or a free one if that is taken. */
  async start(port) {
    const page = await this.#read('/');
    this.#files.set('/', page);
    for (const [, name] of page.body.matchAll(/(?:src|href)="([^"]+)"/g)) {
      this.#files.set(`/${name}`, await this.#read(`/${name}`));
    }
    const listen = (number) => once(this.#server.listen(number, '127.0.0.1'), 'listening');
    if (port === undefined) await listen(defaultDashboardPort).catch(() => listen(0));
    else await listen(port);
    return `http://127.0.0.1:${this.#server.address().port}/`;
  }

  async #respond(request) {
    // The replicas cannot check this, because they never see the browser's headers.
    const forgery = findRequestForgery(request);
    if (forgery !== undefined) return reply(403, forgery);
    if (!URL.canParse(request.url, 'http://localhost')) return reply(400, 'The URL is not valid.');
    const { pathname } = new URL(request.url, 'http://localhost');
    if (!pathname.startsWith('/')) return reply(400, 'The path must start with a slash.');
    if (request.method === 'POST') return await this.#post(request, pathname);
    if (!['GET', 'HEAD'].includes(request.method)) return reply(405, 'Use GET or POST.');
    if (pathname === '/api/dashboard') return await this.#poll(pathname);
    return this.#files.get(pathname) ?? (await this.#read(pathname));
  }

  async #post(request, path) {
    if (!/^application\/json\s*(;|$)/i.test(request.headers['content-type'] ?? '')) {
      return reply(415, 'The Content-Type must be application/json.');
    }
    const length = request.headers['content-length'];
    if (length === undefined) return reply(411, 'The request needs a Content-Length.');
    if (Number(length) > bodyBytesMax) return reply(413, `The body exceeds ${bodyBytesMax} bytes.`);
    const body = await text(request);
    if (path.startsWith('/demo/')) return await this.#act(path.slice('/demo/'.length), body);
    const replica = this.#source?.isReady ? this.#source : this.#listReady()[0];
    if (replica === undefined) return reply(503, 'No replica is running.');
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    return await forward(replica, path, actionTimeoutMs, init).catch(() =>
      reply(502, `Member ${replica.id} did not respond. The action may still take effect.`),
    );
  }

  async #act(name, body) {
    const { replicas, load, restart } = this.#cluster;
    if (name === 'start-load') {
      load.start();
      return reply(200, `Started a load of ${loadDescription}.`);
    }
    if (name === 'stop-load') {
      load.stop();
      return reply(200, 'Stopped the load.');
    }
    if (name !== 'kill' && name !== 'restart') return reply(404, `There is no action "${name}".`);
    const id = parseId(body);
    const replica = replicas.find((candidate) => candidate.id === id);
    if (replica === undefined)
      return reply(400, `Send JSON with an "id" from 1 to ${replicas.length}.`);
    if (name === 'restart') {
      if (!replica.hasExited) return reply(409, `Member ${id} is already running.`);
      return await restart(id).then(
        () => reply(200, `Restarted member ${id}.`),
        (error) => reply(500, error.message),
      );
    }
    if (replica.hasExited) return reply(409, `Member ${id} is not running.`);
    replica.child.kill('SIGKILL');
    await replica.exited;
    return reply(200, `Killed member ${id}.`);
  }

  async #poll(path) {
    let data = { message: 'No member is running. Restart them with the buttons above.' };
    for (const replica of this.#listReady()) {
      const response = await forward(replica, path, readTimeoutMs).catch((error) => ({ error }));
      if (response.status === 200) {
        data = JSON.parse(response.body);
        this.#source = replica;
        // A replica that was removed or has stopped no longer follows the group.
        const { members, state } = data.overview;
        const isMember = members.some(({ id, role }) => id === replica.id && role !== 'non-member');
        if (isMember && state !== 'stopped') break;
      }
      replica.usableSinceMs = performance.now();
      // After a second timeout, the page would have given up. Its next poll asks another replica.
      if (response.error?.name === 'TimeoutError') {
        data = { message: `Member ${replica.id} is not responding.` };
        break;
      }
    }
    const { replicas, load } = this.#cluster;
    const states = replicas.map((replica) => ({ id: replica.id, state: stateOf(replica) }));
    return json(200, { ...data, demo: { isLoadRunning: load.isRunning, replicas: states } });
  }

  async #read(path) {
    const [replica] = this.#listReady();
    if (replica === undefined) throw new Error('no replica is running');
    return await forward(replica, path, actionTimeoutMs);
  }

  /** The replica that has been usable for longest is first, so that the source rarely changes. */
  #listReady() {
    const ready = this.#cluster.replicas.filter(({ isReady }) => isReady);
    return ready.sort((a, b) => a.usableSinceMs - b.usableSinceMs);
  }
}

async function forward(replica, path, timeoutMs, init = {}) {
  const response = await fetch(replica.adminUrl.origin + path, {
    ...init,
    headers: { ...init.headers, 'accept-encoding': 'identity' },
    signal: AbortSignal.timeout(timeoutMs),
  });
  const headers = Object.fromEntries(
    [...response.headers].filter(([name]) => !hopHeaders.includes(name)),
  );
  return { status: response.status, headers, body: await response.text() };
}

function stateOf({ hasExited, isReady }) {
  if (hasExited) return 'stopped';
  return isReady ? 'running' : 'starting';
}

function parseId(body) {
  try {
    return JSON.parse(body).id;
  } catch {
    return undefined;
  }
}

function reply(status, message) {
  return json(status, { message });
}

function json(status, value) {
  const headers = {
    'content-type': 'application/json',
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
  };
  return { status, headers, body: JSON.stringify(value) };
}
