/** Starts a node with in-memory storage, and serves handlers for the duration of one test. */
import { once } from 'node:events';
import * as http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { silentLogger } from '@rsl/core';
import { defineMachine } from '@rsl/machine';
import * as memory from '@rsl/testing';
import { type NodeOptions, startNode } from '@rsl/node';
import { expect, onTestFinished } from 'vitest';

export const counter = defineMachine({
  state: () => ({ count: 0 }),
  commands: { increment: (state) => ++state.count },
});

export const memoryStore = () => memory.memorySnapshots(new memory.MemorySnapshotDisk());

export async function startWithoutGroup(options: Partial<NodeOptions<typeof counter>>) {
  const node = await startNode({
    machine: counter,
    id: 1,
    members: { 1: '127.0.0.1:7001' },
    listen: '127.0.0.1:0',
    log: memory.memoryLog(),
    snapshots: { store: memoryStore() },
    logger: silentLogger,
    ...options,
  });
  onTestFinished(() => node.close());
  return node;
}

export async function startSingleNode(options: Partial<NodeOptions<typeof counter>> = {}) {
  const node = await startWithoutGroup(options);
  await node.createGroup();
  await node.commands.increment();
  await expect.poll(() => node.status().health.kind).toBe('healthy');
  return node;
}

export async function serve(listener: http.RequestListener) {
  const server = http.createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const open = (method: string, path: string, headers: http.OutgoingHttpHeaders) =>
    http.request({ host: '127.0.0.1', port, method, path, headers });
  return {
    server,
    open,
    origin: `http://127.0.0.1:${port}`,
    get: (path: string, headers = {}) => responseTo(open('GET', path, headers).end()),
    post: (path: string, body = '{}', headers = {}) =>
      responseTo(open('POST', path, { 'content-type': 'application/json', ...headers }).end(body)),
  };
}

export async function responseTo(request: http.ClientRequest) {
  const [response] = (await once(request, 'response')) as [http.IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}
