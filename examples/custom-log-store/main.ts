/** Tests the SQLite log store with the conformance suite, `kill -9` and corruption. */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startReplica } from '@rsl/core';
import { createOpenContext } from '@rsl/core/protocol';
import { keepReleases } from '@rsl/releases';
import { logStoreCases, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { notebook } from './notebook.ts';
import { sqliteLog } from './sqlite-log.ts';

/** Starts the only member of a group. `append` returns the number of notes. */
async function start(directory: string) {
  const stateMachine = (await keepReleases(notebook, { dataDir: directory })).create();
  const transport = memoryTransport(new MemoryNetwork(), 'replica-1');
  const log = sqliteLog(directory);
  const replica = await startReplica({ group: 'notes', self: 1, stateMachine, log, transport });
  return { replica, commands: stateMachine.commands(replica) };
}

/** Runs in the child process. Creates the group, and reports every acknowledged command. */
async function writeUntilKilled(directory: string): Promise<never> {
  const { commands, replica } = await start(directory);
  await replica.createGroup([{ id: 1, addresses: { memory: 'replica-1' } }]);
  for (;;) process.send?.(await commands.append('remember me'));
}

async function checkConformance(folder: string): Promise<void> {
  const context = createOpenContext({ group: 'conformance', self: 1 });
  for (const [i, { name, run }] of logStoreCases.entries()) {
    const log = sqliteLog(join(folder, `case-${i}`));
    await run((owner) => log.open({ ...context, ...owner })).catch((cause: unknown) => {
      throw new Error(`conformance case failed: ${name}`, { cause });
    });
  }
}

/** Kills a replica while it writes, restarts it, and returns the number of recovered commands. */
async function checkCrashRecovery(directory: string): Promise<number> {
  const child = fork(fileURLToPath(import.meta.url), [directory]);
  let acknowledged = 0;
  child.on('message', (count) => {
    acknowledged = Number(count);
    if (acknowledged === 20) child.kill('SIGKILL');
  });
  await once(child, 'exit');
  assert.ok(acknowledged >= 20, 'the child process exited early');

  const { commands, replica } = await start(directory);
  const recovered = (await commands.append('remember me too')) - 1;
  assert.ok(recovered >= acknowledged, `recovered ${recovered} of ${acknowledged} commands`);
  // While the replica runs, its store is locked.
  await assert.rejects(start(directory), { code: 'RSL_STORAGE_LOCKED' });
  await replica.close();
  return recovered;
}

async function checkCorruptionIsDetected(directory: string): Promise<void> {
  const file = join(directory, 'log.db');
  const bytes = await readFile(file);
  // The file may contain stale copies of moved rows, so flip a bit in every occurrence.
  for (let i = bytes.indexOf('remember'); i >= 0; i = bytes.indexOf('remember', i)) {
    bytes[i] = (bytes[i] ?? 0) ^ 1;
  }
  await writeFile(file, bytes);
  await assert.rejects(start(directory), { code: 'RSL_LOG_CORRUPT' });
}

const [childDirectory] = process.argv.slice(2);
if (childDirectory !== undefined) await writeUntilKilled(childDirectory);

const folder = await mkdtemp(join(tmpdir(), 'rsl-custom-log-store-'));
await checkConformance(folder);
console.log(`passed ${logStoreCases.length} conformance cases`);
console.log(`recovered ${await checkCrashRecovery(join(folder, 'replica'))} commands after a kill`);
await checkCorruptionIsDetected(join(folder, 'replica'));
console.log('detected a corrupted file');
await rm(folder, { recursive: true });
