/** SAVE, BGSAVE and RSL.SNAPSHOT, with a fake snapshot layer. */
import { RslError, silentLogger } from '@rsl/core';
import type { SnapshotMeta, SnapshotReader } from '@rsl/core/protocol';
import type { SavedSnapshot, Snapshots } from '@rsl/snapshot';
import { afterEach, expect, test } from 'vitest';
import { SnapshotAdmin } from '../src/snapshots/snapshot-admin.ts';
import { textOf } from './resp-reader.ts';
import { ServerUnderTest } from './server-under-test.ts';

const membership = {
  number: 1,
  firstSlot: 1,
  members: [],
} as unknown as SnapshotMeta['membership'];
const metaOf = (slot: number): SnapshotMeta => ({
  slot,
  membership,
  layout: 1,
  bytes: 1_000,
  digest: `${slot}`.padStart(64, '0'),
});
const savedSnapshotOf = (slot: number): SavedSnapshot => ({
  meta: metaOf(slot),
  location: `/data/${slot}`,
});

/** Has a 1,000-byte snapshot for each of slots 1 to 6. The test decides when a save ends. */
class FakeSnapshots {
  readonly list = [6, 5, 4, 3, 2, 1].map(metaOf);
  /** The slots of the snapshots that are open for reading. */
  readonly readers = new Set<number>();
  operations: Snapshots['operations'] = [];
  isPaused = false;
  /** Settles the most recent save. */
  #waiter: { resolve: (saved: SavedSnapshot) => void; reject: (error: Error) => void } | undefined;
  #onSaveRequested: () => void = () => undefined;
  readonly saveRequested = new Promise<void>((resolve) => {
    this.#onSaveRequested = resolve;
  });

  saveNow(): Promise<SavedSnapshot> {
    return new Promise((resolve, reject) => {
      this.#waiter = { resolve, reject };
      this.#onSaveRequested();
    });
  }

  fetched: SavedSnapshot | undefined;

  async fetchNow(): Promise<SavedSnapshot | undefined> {
    return this.fetched;
  }

  completeSave(slot: number): void {
    this.#waiter?.resolve(savedSnapshotOf(slot));
  }

  failSave(error: Error): void {
    this.#waiter?.reject(error);
  }

  pauseSaving(): void {
    this.isPaused = true;
  }

  resumeSaving(): void {
    this.isPaused = false;
  }

  open(meta: SnapshotMeta): Promise<SnapshotReader> {
    this.readers.add(meta.slot);
    let isBusy = false;
    return Promise.resolve({
      meta,
      async read(offset: number, bytesMax: number): Promise<Uint8Array> {
        if (isBusy) throw new Error('concurrent reads on one reader');
        isBusy = true;
        await Promise.resolve();
        isBusy = false;
        const length = Math.max(0, Math.min(bytesMax, meta.bytes - offset, 400));
        return new Uint8Array(length).fill(meta.slot);
      },
      verify: () => Promise.resolve(),
      close: () => {
        this.readers.delete(meta.slot);
        return Promise.resolve();
      },
    });
  }
}

let server: ServerUnderTest | undefined;

afterEach(async () => {
  await server?.close();
  server = undefined;
});

async function startServer() {
  const fake = new FakeSnapshots();
  const admin = new SnapshotAdmin(silentLogger);
  admin.attach(fake as unknown as Snapshots);
  server = await ServerUnderTest.start({}, admin);
  return { fake, admin, client: await server.client(), other: await server.client() };
}

test('SAVE blocks later commands on its own connection only', async () => {
  const { fake, client, other } = await startServer();
  const replies = client.pipeline(['SET', 'a', 1], ['SAVE'], ['GET', 'a'], ['PING']);
  await fake.saveRequested;
  let isAnswered = false;
  void replies.then(() => (isAnswered = true));
  expect(await other.call('GET', 'a')).toBe('1');
  expect(await other.call('SET', 'a', 2)).toBe('OK');
  expect(isAnswered).toBe(false);
  fake.completeSave(7);
  expect(await replies).toEqual(['OK', 'OK', '2', 'PONG']);
});

test('RSL.SNAPSHOT SAVE returns the metadata and location of the snapshot', async () => {
  const { fake, client } = await startServer();
  const saving = client.call('RSL.SNAPSHOT', 'SAVE');
  await fake.saveRequested;
  fake.completeSave(7);
  expect(JSON.parse(textOf(await saving))).toEqual(savedSnapshotOf(7));
});

test('RSL.SNAPSHOT FETCH returns the fetched snapshot, or says that there is none', async () => {
  const { fake, client } = await startServer();
  const fetch = async (): Promise<unknown> =>
    JSON.parse(textOf(await client.call('RSL.SNAPSHOT', 'FETCH')));
  expect(await fetch()).toEqual({ meta: null });
  fake.fetched = savedSnapshotOf(7);
  expect(await fetch()).toEqual(savedSnapshotOf(7));
});

test('a failed save is reported in its reply and in INFO', async () => {
  const { fake, admin, client } = await startServer();
  const error = new RslError('RSL_STORAGE_FULL', 'disk full');
  const saving = client.call('SAVE');
  await fake.saveRequested;
  admin.onProgress({ kind: 'save-failed', slot: 8, error });
  fake.failSave(error);
  expect(textOf(await saving)).toBe('RSL_STORAGE_FULL disk full');
  expect(textOf(await client.call('INFO', 'persistence'))).toContain('rdb_last_bgsave_status:err');
  expect(admin.status).toMatchObject({ lastError: 'disk full' });
});

test('INFO reports the progress of a copy and a load until they finish', async () => {
  const { admin, client, fake } = await startServer();
  const meta = metaOf(9);
  fake.operations = [
    { kind: 'copying', slot: 9, bytes: 400, bytesTotal: 1_000 },
    { kind: 'loading', slot: 8, bytes: 100, bytesTotal: 1_000 },
  ];
  const info = textOf(await client.call('INFO', 'snapshots'));
  expect(info).toContain('rsl_snapshot_copying_bytes:400\r\nrsl_snapshot_copying_bytes_total:1000');
  expect(info).toContain('rsl_snapshot_loading_slot:8\r\n');
  fake.operations = [];
  admin.onProgress({ kind: 'copied', meta });
  admin.onProgress({ kind: 'loaded', meta: metaOf(8) });
  expect(textOf(await client.call('INFO', 'snapshots'))).not.toContain('_bytes_total');
  expect(admin.status.counters).toMatchObject({ copied: 1, loaded: 1 });
});

test('automatic snapshots can be paused and resumed', async () => {
  const { fake, client } = await startServer();
  expect(await client.call('rsl.snapshot', 'pause')).toBe('OK');
  expect(fake.isPaused).toBe(true);
  expect(textOf(await client.call('RSL.STATUS'))).toContain('"isSavingPaused":true');
  expect(await client.call('RSL.SNAPSHOT', 'RESUME')).toBe('OK');
  expect(fake.isPaused).toBe(false);
});

test('several clients can read a snapshot in chunks concurrently', async () => {
  const { client, other } = await startServer();
  const read = (offset: number) =>
    ['RSL.SNAPSHOT', 'READ', metaOf(6).digest, offset, 9_999] as const;
  const [chunks, otherChunks] = await Promise.all([
    client.pipeline(read(0), read(400), read(800), read(1_000)),
    other.pipeline(read(800), read(0)),
  ]);
  expect(chunks.map((chunk) => textOf(chunk).length)).toEqual([400, 400, 200, 0]);
  expect(otherChunks.map((chunk) => textOf(chunk).length)).toEqual([200, 400]);
  expect(await client.call('RSL.SNAPSHOT', 'READ', metaOf(6).digest, 0, 7)).toBe('\x06'.repeat(7));
});

test('opens at most four snapshots, and closes a fully read one to open another', async () => {
  const { fake, client } = await startServer();
  const read = (slot: number, offset = 0) =>
    client.call('RSL.SNAPSHOT', 'READ', metaOf(slot).digest, offset, 1_000);
  for (const slot of [1, 2, 3, 4]) expect(textOf(await read(slot))).toHaveLength(400);
  expect(textOf(await read(5))).toMatch(/^RSL_OVERLOADED /);
  expect(textOf(await read(2, 800))).toHaveLength(200);
  expect(textOf(await read(5))).toHaveLength(400);
  expect([...fake.readers]).toEqual([1, 3, 4, 5]);
  expect(textOf(await read(7))).toMatch(
    new RegExp(`^RSL_SNAPSHOT_GONE .*with digest ${metaOf(7).digest}`),
  );
});

test('rejects invalid subcommands and arguments', async () => {
  const { client } = await startServer();
  const errorOf = async (...words: string[]): Promise<string> =>
    textOf(await client.call(...words));
  expect(await errorOf('RSL.SNAPSHOT', 'EAT')).toContain("unknown subcommand 'EAT'. Try SAVE,");
  expect(await errorOf('RSL.SNAPSHOT', 'READ')).toContain('wrong number of arguments');
  expect(await errorOf('RSL.SNAPSHOT', 'READ', 'x', '-1', '5')).toContain('not an integer');
  expect(await errorOf('RSL.SNAPSHOT', 'constructor')).toContain('unknown subcommand');
  expect(await errorOf('BGSAVE', 'NOW')).toBe('ERR syntax error');
  await client.call('MULTI');
  expect(await errorOf('SAVE')).toContain('not allowed inside a transaction');
});

test('replies with an error if snapshots are disabled', async () => {
  server = await ServerUnderTest.start();
  const client = await server.client();
  expect(textOf(await client.call('SAVE'))).toBe('ERR snapshots are disabled on this server');
  expect(textOf(await client.call('BGSAVE'))).toBe('ERR snapshots are disabled on this server');
  expect(textOf(await client.call('INFO', 'snapshots'))).toBe('# Snapshots\r\n');
});
