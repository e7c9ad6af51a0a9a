/** Writes the fixtures of `startNode` and `startHost`, with real nodes. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { nvmLog } from '@rsl/log-nvm';
import { machineCodec } from '@rsl/machine';
import {
  type EffectsOf,
  hashPassword,
  type NodeOptions,
  type RslNode,
  type SessionId,
  silentLogger,
  startHost,
  startNode,
} from '@rsl/node';
import { writeMarker } from '@rsl/releases/src/watchdog/slot-marker.ts';
import getPort, { portNumbers } from 'get-port';
import pWaitFor from 'p-wait-for';
import { firstRelease } from './first-release.ts';
import { ItemsStore } from './items-store.ts';
import type { Phase } from './versions.ts';
import { itemsMachine, plainValues, stateValues, valuesMachine } from './values.ts';

export type ValuesNode = RslNode<typeof valuesMachine>;
export type LogKind = 'file' | 'nvm';

/** The names of the host's groups. The first is not a plain name, so its directory is encoded. */
export const hostGroups = { values: 'Values é', items: 'items', deleted: 'deleted' };
export const user = { username: 'ada', password: 'a password' };
export const patiently = { timeoutMs: 100_000 };
/** What each phase adds to the machine's `sum`: a burst, a session's command and a follow-up. */
export const sumPerPhase = 1 + 2 + 3 + 10 + 100;
export const itemsOptions = { machine: itemsMachine, store: () => new ItemsStore() };
/** The slot that the local node seems to have been executing when its process ended. */
export const unfinishedSlot = 2 ** 40;

const MiB = 1024 * 1024;
/** With these options, the log is truncated up to the newest snapshot. */
const snapshots = { keep: 1, retainSlots: 0 };

/** A node dials the stored addresses of former members, so they use ports that no test does. */
export const unusedAddress = async (): Promise<string> =>
  `127.0.0.1:${await getPort({ host: '127.0.0.1', port: portNumbers(61_000, 61_999) })}`;

export const fileLogOptions = { segmentBytes: 64 * 1024 };

export function logOption(kind: LogKind, dataDir: string, moved = false) {
  if (kind === 'file') return { ...fileLogOptions, moved };
  return nvmLog(join(dataDir, 'log.nvm'), { bytes: 32 * MiB, moved });
}

/** The effects whose first attempt the log knows to have failed, by phase and name. */
const retried = new Set<string>();

/** Completes the effect of `deliverOnce` with a follow-up command. The others stay pending. */
const effects: EffectsOf<typeof valuesMachine> = {
  async deliver({ name, phase }, { attempt, commands }) {
    if (attempt > 1) retried.add(`${phase} ${name}`);
    if (name !== '') throw new Error('not yet');
    await commands.add({ amount: 100 }, patiently);
  },
};

/** Sends the first command of a session, as a gateway would. Resolves with the decoded result. */
export function sendInSession(node: ValuesNode, session: SessionId): Promise<unknown> {
  const codec = machineCodec();
  const command = Uint8Array.from(codec.encodeCommand({ name: 'add', args: { amount: 10 } }));
  const range = { session, firstSequence: 1, acknowledged: 0 };
  return new Promise((resolve, reject) => {
    const results = {
      result: (_: number, bytes: Uint8Array) => resolve(codec.decodeResult(bytes)),
      error: (_: number, error: Error) => reject(error),
    };
    node.replica.relay.propose(range, [command], results, patiently);
  });
}

/** Sends the commands of one phase. Returns a session that stays open, with one unread result. */
async function sendCommands(node: ValuesNode, phase: Phase): Promise<SessionId> {
  const { commands, replica } = node;
  const session = await replica.relay.open(86_400_000, { owner: user.username, ...patiently });
  await sendInSession(node, session);
  await (await node.openSession(patiently)).close();
  await Promise.all([1, 2, 3].map((amount) => commands.add({ amount }, patiently)));
  const pendingEffects = (): number => node.status().effects[0]?.pending ?? 0;
  const pendingBefore = pendingEffects();
  await commands.deliverOnce(phase, patiently);
  await pWaitFor(() => pendingEffects() === pendingBefore);
  await commands.schedule(phase, patiently);
  await pWaitFor(async () => (await node.setAside.list()).some(({ args }) => args === phase));
  retried.clear();
  for (const [name, create] of Object.entries(plainValues))
    await commands.put({ phase, name, value: create() }, patiently);
  for (const name of Object.keys(stateValues)) await commands.create({ phase, name }, patiently);
  await assert.rejects(commands.refuse(undefined, patiently), { code: 'REFUSED' });
  await assert.rejects(commands.crash(undefined, patiently), { code: 'RSL_COMMAND_EXCEPTION' });
  await pWaitFor(() => Object.keys(plainValues).every((name) => retried.has(`${phase} ${name}`)));
  return session;
}

/** What the tests of a fixture must know, and cannot derive. */
export interface Contents {
  readonly sessions: readonly SessionId[];
  /** The names of the values that the RSL version supported. */
  readonly plainValues: readonly string[];
  readonly stateValues: readonly string[];
}

function writeContents(folder: string, sessions: readonly SessionId[]): void {
  const names = { plainValues: Object.keys(plainValues), stateValues: Object.keys(stateValues) };
  const contents: Contents = { sessions, ...names };
  fs.writeFileSync(join(folder, 'contents.json'), JSON.stringify(contents));
}

async function saveAndTruncate(node: Pick<RslNode, 'snapshots' | 'status'>): Promise<void> {
  const { meta } = await node.snapshots.saveNow();
  await pWaitFor(() => node.status().firstSlot > meta.slot);
}

/**
 * Writes `data`, `backup`, `users` and `contents.json` to `folder`. A second member joins before
 * the snapshot, and leaves after it. With an NVM log, the snapshot is compressed.
 */
export async function writeNodeFixture(folder: string, scratch: string, kind: LogKind) {
  const members = { 1: await unusedAddress(), 2: await unusedAddress() };
  const dataDir = join(folder, 'data');
  fs.mkdirSync(dataDir);
  const common = { machine: valuesMachine, effects, logger: silentLogger };
  const store = { compression: kind === 'nvm' ? 'deflate' : 'none' } as const;
  const options: NodeOptions<typeof valuesMachine> = {
    ...common,
    id: 1,
    members: { 1: members[1] },
    dataDir,
    log: logOption(kind, dataDir),
    snapshots: { ...snapshots, store },
  };
  const node = await startNode(options);
  await node.createGroup();
  const log = fileLogOptions;
  const second = await startNode({ ...common, id: 2, members, dataDir: scratch, log });
  await node.members.add({ 2: members[2] }, { role: 'observer', ...patiently });
  const sessions = [await sendCommands(node, 'snapshot')];
  await node.backup(join(folder, 'backup'), patiently);
  await saveAndTruncate(node);
  await node.members.remove(2, patiently);
  sessions.push(await sendCommands(node, 'log'));
  await second.close();
  await node.close();
  writeContents(folder, sessions);
  const hash = await hashPassword(user.password, { cost: 10 });
  fs.writeFileSync(join(folder, 'users'), `${user.username} admin ${hash}\n`);
}

/** Writes `data` and `contents.json`: a shared log with two groups, and one that was deleted. */
export async function writeHostFixture(folder: string): Promise<void> {
  const host = await startHost({
    id: 1,
    members: { 1: await unusedAddress() },
    dataDir: join(folder, 'data'),
    log: fileLogOptions,
    logger: silentLogger,
  });
  const common = { snapshots };
  const { deleted, items, values } = hostGroups;
  const node = await host.startNode({ ...common, group: values, machine: valuesMachine, effects });
  const list = await host.startNode({ ...common, ...itemsOptions, group: items });
  const doomed = await host.startNode({ ...common, ...itemsOptions, group: deleted });
  await Promise.all([node, list, doomed].map((one) => one.createGroup()));
  const sessions = [await sendCommands(node, 'snapshot')];
  await list.commands.push({ phase: 'snapshot' }, patiently);
  await saveAndTruncate(node);
  await saveAndTruncate(list);
  sessions.push(await sendCommands(node, 'log'));
  await list.commands.push({ phase: 'log' }, patiently);
  await host.deleteGroup(deleted);
  await host.close();
  writeContents(folder, sessions);
}

/** Writes `data`: a local node whose log holds two releases, and the migration between them. */
export async function writeLocalNodeFixture(folder: string, scratch: string): Promise<void> {
  const dataDir = scratch;
  const common = { dataDir, log: fileLogOptions, logger: silentLogger };
  const first = await startNode({ ...common, machine: firstRelease });
  await first.commands.addTwice(10, patiently);
  await first.close();
  const second = await startNode({ ...common, machine: valuesMachine, effects });
  await second.commands.add({ amount: 1 }, patiently);
  await second.close();
  // Without the snapshot of the switch, a start has to replay both releases.
  fs.rmSync(join(dataDir, 'snapshots'), { recursive: true });

  const names = { handler: 'add', place: 'add (machine.js:1:1)' };
  writeMarker(dataDir, { ...names, slot: unfinishedSlot, attempts: 1, isReplay: false });
  fs.renameSync(dataDir, join(folder, 'data'));
}
