/**
 * An exclusive lock on a directory, without a native addon. Node cannot lock a file on Linux, so
 * the lock is a listening unix socket. The kernel refuses connections to it as soon as the holder
 * exits, even after kill -9, but still accepts them while the holder is stopped or busy.
 *
 *   1. Listen on a socket with a temporary name in the directory.
 *   2. Connect to every `lock.<n>`. If one accepts, the directory is locked.
 *   3. Hard-link our socket to `lock.<n>`, with a random n, so that no name is used twice.
 *   4. Connect to every other `lock.<n>` again. If one accepts, delete our link and return to step
 *      2. Of two contenders, the one that linked later finds the other, so they cannot both pass.
 *   5. Delete the sockets that refused, because their holders are gone forever.
 *
 * A holder deletes its link when it releases the lock, which leaves only plain files.
 *
 * If connecting fails with an unexpected error, the directory counts as locked. The lock works
 * across containers, but not across machines that share a directory.
 *
 * On macOS and Windows, opening a file can lock it, so the holder first locks `lock.file`. On
 * Windows, that is the whole lock. On macOS, the socket alone is unsafe, because connections to a
 * stopped holder are refused once its backlog is full. The socket is still used there, because
 * another runtime may be unable to lock the file.
 */
import crypto from 'node:crypto';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { RslError } from '@rsl/core';
import {
  hasUnixSockets,
  isLockedOnWindows,
  lockFile,
  removeFileSync,
  withSocketAddress,
} from '@rsl/platform';
import { isOutOfSpace } from './out-of-space.ts';

const lockFileName = 'lock.file';
const attemptsMax = 100;
/** Lock numbers start again from here, so that they keep to the 15 digits of `lockPattern`. */
const numberWrap = 9e14;
const lockPattern = /^lock\.([1-9][0-9]{0,14})$/;
const tempPattern = /^lock\.[0-9a-f]{16}\.new$/;

/** A held lock. It does not keep the process alive. */
export interface DirectoryLock {
  release(): Promise<void>;
}

/** Locks `directory`. Rejects with `RSL_STORAGE_LOCKED` if it is already locked. */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const fd = await lockFile(path.join(directory, lockFileName));
  if (fd === 'held')
    throw lockedError(directory, hasUnixSockets() ? await probeSockets(directory) : {});
  let isFileLocked = fd !== undefined;
  const unlockFile = (): void => {
    if (isFileLocked) fs.closeSync(fd as number);
    isFileLocked = false;
  };
  if (isFileLocked && !hasUnixSockets()) return { release: async () => unlockFile() };
  try {
    const unlockSocket = await lockWithSocket(path.resolve(directory));
    return { release: () => unlockSocket().then(unlockFile) };
  } catch (error) {
    unlockFile();
    throw error;
  }
}

/** Resolves with a function that releases the lock. */
async function lockWithSocket(directory: string): Promise<() => Promise<void>> {
  const random = crypto.randomBytes(8);
  const tempName = `lock.${random.toString('hex')}.new`;
  const temp = path.join(directory, tempName);
  const server = await withSocketAddress(directory, tempName, (at) => listen(directory, at));
  let ownLink: string | undefined;
  const release = (): Promise<void> => {
    for (const file of [temp, ownLink]) {
      try {
        if (file !== undefined) removeFileSync(file);
      } catch {
        // A closed socket locks nothing, and the next holder deletes it.
      }
    }
    return closeServer(server);
  };
  try {
    for (let attempts = 0; attempts < attemptsMax; attempts++) {
      const earlier = listLocks(directory);
      const holder = await probeSockets(directory, earlier);
      if (holder.description !== undefined) throw lockedError(directory, holder);
      const ownName = chooseName(earlier, random.readUInt32LE() + attempts);
      if (!tryLink(temp, path.join(directory, ownName))) continue;
      ownLink = path.join(directory, ownName);
      const others = listLocks(directory).filter((name) => name !== ownName);
      if ((await probeSockets(directory, others)).description === undefined) {
        const temps = fs.readdirSync(directory).filter((name) => tempPattern.test(name));
        for (const name of [...others, ...temps]) removeFileSync(path.join(directory, name));
        return release;
      }
      removeFileSync(ownLink);
    }
    throw new RslError(
      'RSL_STORAGE_LOCKED',
      `${directory}: lost the race for the lock ${attemptsMax} times; stop the other processes`,
    );
  } catch (error) {
    await release();
    throw error;
  }
}

const listLocks = (directory: string): string[] =>
  fs.readdirSync(directory).filter((name) => lockPattern.test(name));

/** Chooses a number above the existing ones, because earlier versions probe only the highest. */
function chooseName(existing: readonly string[], randomStep: number): string {
  const highest = Math.max(0, ...existing.map((name) => Number(lockPattern.exec(name)?.[1])));
  return `lock.${(highest % numberWrap) + 1 + randomStep}`;
}

/** Creates a hard link. Returns false if another process won the race for the lock. */
function tryLink(from: string, to: string): boolean {
  try {
    fs.linkSync(from, to);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // ENOENT: the winner has already deleted the temporary name of our socket.
    if (code === 'EEXIST' || code === 'ENOENT') return false;
    throw error;
  }
}

/** The process that holds a lock. There is no description if that process is dead or unknown. */
interface Holder {
  readonly description?: string;
  readonly cause?: unknown;
}

const anotherProcess = 'another process';

function lockedError(directory: string, { cause, description = anotherProcess }: Holder): RslError {
  const advice = 'stop that process. If it runs a different replica, give each its own directory';
  const message = `${directory} is used by ${description}; ${advice}`;
  return new RslError('RSL_STORAGE_LOCKED', message, { cause });
}

/** Describes the process that holds the lock, if any, without modifying the directory. */
export async function findLockHolder(directory: string): Promise<string | undefined> {
  if (isLockedOnWindows(path.join(directory, lockFileName))) return anotherProcess;
  return hasUnixSockets() ? (await probeSockets(directory)).description : undefined;
}

async function probeSockets(directory: string, names = listLocks(directory)): Promise<Holder> {
  for (const name of names) {
    const holder = await withSocketAddress(directory, name, probeHolder);
    if (holder.description !== undefined) return holder;
  }
  return {};
}

function probeHolder(address: string): Promise<Holder> {
  return new Promise((resolve) => {
    let reply = '';
    const socket = net.connect(address);
    socket.setTimeout(500, () => socket.destroy());
    socket.on('data', (bytes) => {
      if (reply.length < 32) reply += bytes.toString('latin1');
    });
    socket.on('error', (cause: NodeJS.ErrnoException) => {
      const isGone = cause.code === 'ECONNREFUSED' || cause.code === 'ENOENT';
      resolve(isGone ? {} : { description: 'an unreachable process', cause });
    });
    socket.on('close', (failed) => {
      if (failed) return;
      resolve({ description: /^[0-9]+$/.test(reply) ? `process ${reply}` : anotherProcess });
    });
  });
}

function listen(directory: string, address: string): Promise<net.Server> {
  return new Promise((resolve, reject) => {
    const server = net.createServer((socket) => {
      socket.on('error', () => socket.destroy());
      socket.end(String(process.pid), () => socket.destroy());
    });
    server.unref();
    server.once('error', (cause: NodeJS.ErrnoException) => {
      const problem = `${directory}: cannot create the lock socket (${cause.message})`;
      const advice = isOutOfSpace(cause)
        ? 'free some space or inodes (see df -i)'
        : 'use a writable local file system';
      reject(new RslError('RSL_STORAGE_UNUSABLE', `${problem}; ${advice}`, { cause }));
    });
    // Without `exclusive`, the primary of `node:cluster` would own a worker's socket, and would
    // close it when the worker disconnects, although the worker may go on writing.
    server.listen({ path: address, exclusive: true }, () => {
      server.on('error', () => {});
      resolve(server);
    });
  });
}

const closeServer = (server: net.Server): Promise<void> =>
  new Promise((resolve) => server.close(() => resolve()));
