/** Runs a real node and a client, and lists the fields of what they have stored and sent. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import * as protocol from '@rsl/client/src/protocol/client-messages.ts';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { unpackTokens } from '@rsl/machine/src/values/tokens.ts';
import { connect, hashPassword, silentLogger, startNode } from '@rsl/node';
import pWaitFor from 'p-wait-for';
import { ItemsStore } from '../items-store.ts';
import { fileLogOptions, patiently, user } from '../node-fixtures.ts';
import { recordClients } from './client-recorder.ts';
import { observedMachine } from './observed-machine.ts';

/** The keys of these objects are data. */
const dictionaries = ['requests', 'fields'];

/** Returns the same paths as declared-fields.ts does for the value's type. */
function listFields(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => listFields(item, path));
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return [];
  const { kind, what } = value as { kind?: string; what?: string };
  const prefix = [path, kind ?? what ?? []].flat().join('.');
  return Object.entries(value).flatMap(([key, field]) => {
    const own = `${prefix}.${key}`;
    return [own, ...(dictionaries.includes(key) ? [] : listFields(field, own))];
  });
}

/** Returns undefined if `bytes` is not JSON. */
function parseJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(bytes).toString());
  } catch {
    return undefined;
  }
}

function fieldsOfConnection(frames: readonly Buffer[]): string[] {
  const requests = new Map<number, string>();
  return frames.flatMap((frame) => {
    const message = protocol.readClientMessage(frame);
    const fields = listFields(message, 'message');
    // The decoder drops the keys of JSON that it does not know.
    if (Buffer.concat(protocol.encodeClientMessage(message)).length !== frame.length)
      fields.push(`message.${message.kind}, bytes that its decoder ignores`);
    if (message.kind === 'request') requests.set(message.number, message.body.what);
    // A client passes a status on as it is, so fields may be added. No released sample has one.
    if (message.kind !== 'response' || requests.get(message.number) === 'status') return fields;
    const path = `response to ${requests.get(message.number)}`;
    return [...fields, ...listFields(parseJson(message.bytes), path)];
  });
}

/** A record has no keys, so each position counts as a field. The payloads are fixed. */
function fieldsOfRecord(record: Uint8Array): string[] {
  const tokens = unpackTokens(record, 0, record.length);
  const name = typeof tokens[2] === 'string' ? tokens[2] : 'header';
  return tokens.map((token, i) => {
    const payload = token instanceof Uint8Array ? ` ${Buffer.from(token).toString('hex')}` : '';
    return `record of ${name}, position ${i}${payload}`;
  });
}

function fieldsOfFile(file: string, name: string): string[] {
  return listFields(JSON.parse(fs.readFileSync(file, 'utf8')), name);
}

/** Sends a command, a failing one, a query and a watch, and fails to log in. */
async function useClient(address: string): Promise<void> {
  const options = { addresses: [address], machine: observedMachine, logger: silentLogger };
  const client = connect({ ...options, auth: user });
  const stranger = connect({ ...options, auth: { ...user, password: 'wrong' } });
  try {
    await client.commands.begin('text', patiently);
    await assert.rejects(client.commands.failLater('text', patiently), { code: 'FAILED' });
    await client.queries.items(undefined, patiently);
    for await (const items of client.watch.items(undefined, patiently)) if (items.length > 0) break;
    await assert.rejects(stranger.queries.items(undefined, patiently));
  } finally {
    await Promise.all([client.close(), stranger.close()]);
  }
}

export async function observedFields(dataDir: string) {
  const [store, port] = [new ItemsStore(), await freePort()];
  const records: Uint8Array[] = [];
  const set = store.work.set.bind(store.work);
  store.work.set = (key, record) => (records.push(Uint8Array.from(record)), set(key, record));
  const recorder = await recordClients(port);
  let attempts = 0;
  const node = await startNode({
    machine: observedMachine,
    store: () => store,
    effects: {
      deliver(_, { attempt }) {
        attempts = attempt;
        throw new Error('not yet');
      },
    },
    id: 1,
    // A client follows the leader's listed address, so that must be the proxy's.
    members: { 1: recorder.address },
    listen: `127.0.0.1:${port}`,
    dataDir,
    log: fileLogOptions,
    users: `${user.username} admin ${await hashPassword(user.password, { cost: 10 })}\n`,
    logger: silentLogger,
  });
  try {
    await node.createGroup();
    await useClient(recorder.address);
    await pWaitFor(async () => attempts > 2 && (await node.setAside.list(patiently)).length > 0);
  } finally {
    recorder.close();
    await node.close();
  }
  const kinds = new Set(
    recorder.connections.flat().map((one) => protocol.readClientMessage(one).kind),
  );
  for (const kind of ['commands', 'results', 'response', 'denied', 'watch', 'changes'] as const)
    assert(kinds.has(kind), `the proxy has recorded no ${kind} message`);
  const releases = fs.readdirSync(join(dataDir, 'releases'));
  return {
    release: releases.flatMap((name) => fieldsOfFile(join(dataDir, 'releases', name), 'file')),
    work: records.flatMap(fieldsOfRecord),
    client: recorder.connections.flatMap(fieldsOfConnection),
    directory: fieldsOfFile(join(dataDir, 'address.json'), 'address.json'),
  };
}
