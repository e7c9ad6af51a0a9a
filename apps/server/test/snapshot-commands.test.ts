/** SAVE, BGSAVE and INFO, with fake snapshots. */
import { RslError, silentLogger } from '@rsl/core';
import type { SnapshotMeta } from '@rsl/core/protocol';
import { textOf } from '@rsl/fixtures/server/resp-reader.ts';
import type { SavedSnapshot, Snapshots } from '@rsl/snapshot';
import { afterEach, expect, test } from 'vitest';
import { SnapshotTracker } from '../src/snapshots/snapshot-tracker.ts';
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

/** The test decides when a save ends. */
class FakeSnapshots {
  operations: Snapshots['operations'] = [];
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

  completeSave(slot: number): void {
    this.#waiter?.resolve(savedSnapshotOf(slot));
  }

  failSave(error: Error): void {
    this.#waiter?.reject(error);
  }
}

let server: ServerUnderTest | undefined;

afterEach(async () => {
  await server?.close();
  server = undefined;
});

async function startServer() {
  const fake = new FakeSnapshots();
  const admin = new SnapshotTracker(silentLogger);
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

test('a failed save is reported in its reply and in INFO', async () => {
  const { fake, admin, client } = await startServer();
  const error = new RslError('RSL_STORAGE_FULL', 'disk full');
  const saving = client.call('SAVE');
  await fake.saveRequested;
  admin.onProgress({ kind: 'save-failed', slot: 8, error });
  fake.failSave(error);
  expect(textOf(await saving)).toBe('RSL_STORAGE_FULL disk full');
  expect(textOf(await client.call('INFO', 'persistence'))).toContain('rdb_last_bgsave_status:err');
});

test('INFO reports a save in progress, but not a copy', async () => {
  const { client, fake } = await startServer();
  fake.operations = [{ kind: 'copying', slot: 9, bytes: 400, bytesTotal: 1_000 }];
  expect(await client.call('INFO', 'persistence')).toContain('rdb_bgsave_in_progress:0');
  fake.operations = [{ kind: 'saving', slot: 9, bytes: 400, bytesTotal: 1_000 }];
  expect(await client.call('INFO', 'persistence')).toContain('rdb_bgsave_in_progress:1');
});

test('rejects invalid arguments', async () => {
  const { client } = await startServer();
  const errorOf = async (...words: string[]): Promise<string> =>
    textOf(await client.call(...words));
  expect(await errorOf('BGSAVE', 'NOW')).toBe('ERR syntax error');
  await client.call('MULTI');
  expect(await errorOf('SAVE')).toContain('not allowed inside a transaction');
});
