/** Writes a node with work that is pending, failing, set aside and blocked after a skip. */
import fs from 'node:fs';
import { join } from 'node:path';
import { type NodeOptions, type RslNode, silentLogger, startNode } from '@rsl/node';
import pWaitFor from 'p-wait-for';
import { SqliteStore } from '@rsl/state-sqlite';
import { fileLogOptions, patiently, sendInSession, unusedAddress } from '../node-fixtures.ts';
import type { Phase } from '../versions.ts';
import { firstMemoryMachine, memoryMachine } from './memory-machine.ts';
import { firstSqliteMachine, sqliteMachine } from './sqlite-machine.ts';

export type StateKind = 'memory' | 'sqlite';
export type WorkNode = RslNode<typeof memoryMachine>;
type Options = NodeOptions<typeof memoryMachine>;

export const sqliteFileIn = (dataDir: string): string => join(dataDir, 'state.sqlite');

/** Starts the only member of a group. Both machines have the same commands and queries. */
export function startWorkNode(
  kind: StateKind,
  dataDir: string,
  address: string,
  options: object,
): Promise<WorkNode> {
  const store = (): SqliteStore => new SqliteStore(sqliteFileIn(dataDir));
  return startNode({
    ...(kind === 'memory' ? { machine: memoryMachine } : { machine: sqliteMachine, store }),
    id: 1,
    members: { 1: address },
    dataDir,
    log: fileLogOptions,
    snapshots: { keep: 1, retainSlots: 0 },
    logger: silentLogger,
    ...options,
  } as unknown as Options);
}

/** The phases whose effect the log knows to have failed. */
const retried = new Set<string>();

function deliver(phase: string, { attempt }: { attempt: number }): never {
  if (attempt > 2) retried.add(phase);
  throw new Error(`cannot deliver ${phase}`);
}

/** Returns a session that stays open, with one unread result. */
async function sendCommands(node: WorkNode, phase: Phase): Promise<string> {
  const session = await node.replica.relay.open(86_400_000, patiently);
  await sendInSession(node as never, session);
  await node.commands.begin(phase, patiently);
  await pWaitFor(async () => (await node.setAside.list()).some(({ args }) => args === phase));
  await pWaitFor(() => retried.has(phase));
  return session;
}

/** Runs a timer, and returns its slot. */
async function runHangingTimer(node: WorkNode): Promise<number> {
  await node.commands.scheduleHang('skipped', patiently);
  const notes = async () => (await node.queries.describe(undefined, patiently)).notes;
  await pWaitFor(async () => (await notes()).length > 0);
  return Number((await notes())[0]?.split(' ')[1]);
}

/** Writes `data`, as a crash would leave it, `backup` and `sessions.json`. */
export async function writeWorkFixture(folder: string, dataDir: string, kind: StateKind) {
  retried.clear();
  const address = await unusedAddress();
  const start = (options = {}): Promise<WorkNode> =>
    startWorkNode(kind, dataDir, address, { effects: { deliver }, ...options });
  const machine = kind === 'memory' ? firstMemoryMachine : firstSqliteMachine;
  const first = await start({ machine, effects: { retired: deliver } });
  await first.createGroup();
  await first.commands.begin('retired', patiently);
  await first.close();
  const second = await start();
  await pWaitFor(async () => (await second.setAside.list(patiently)).length > 0);
  const slot = await runHangingTimer(second);
  await second.close();
  // A slot that the database includes cannot be skipped.
  for (const suffix of ['', '-wal', '-shm'])
    fs.rmSync(sqliteFileIn(dataDir) + suffix, { force: true });

  const node = await start({ skip: [slot], acceptMismatchAt: slot });
  const sessions = [await sendCommands(node, 'snapshot')];
  await node.backup(join(folder, 'backup'), patiently);
  const { meta } = await node.snapshots.saveNow();
  // With SQLite, the log is kept so that the recent migration can be undone.
  if (kind === 'memory') await pWaitFor(() => node.status().firstSlot > meta.slot);
  sessions.push(await sendCommands(node, 'log'));
  const filter = (path: string): boolean => !fs.lstatSync(path).isSocket();
  fs.cpSync(dataDir, join(folder, 'data'), { recursive: true, filter });
  await node.close();
  fs.writeFileSync(join(folder, 'sessions.json'), JSON.stringify(sessions));
}
