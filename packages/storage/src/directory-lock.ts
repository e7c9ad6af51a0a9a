/**
 * An exclusive lock on a directory, without a native addon. Node cannot lock a file on Linux, so
 * the lock is a listening unix socket. The kernel refuses connections to it as soon as the holder
 * exits, even after kill -9, but still accepts them while the holder is stopped or busy.
 *
 *   1. Listen on a socket with a random name in the directory.
 *   2. Connect to the highest `lock.<n>`. If that succeeds, the directory is locked. If the
 *      connection is refused, the holder is gone forever, because socket files are never reused.
 *   3. Hard-link our socket to `lock.<n + 1>`. Linking fails if the name exists, so only one of
 *      several contenders wins; the others return to step 2.
 *   4. List the directory again, and return to step 2 if there is a higher number. A new holder
 *      deletes all lower numbers, so we might have linked `lock.5` while `lock.6` is held.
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

const lockFileName = 'lock.file';
const attemptsMax = 100;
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
    const server = await lockWithSocket(directory);
    // `lock.<n>` stays, so the next holder uses n + 1 and no number is reused.
    return { release: () => closeServer(server).then(unlockFile) };
  } catch (error) {
    unlockFile();
    throw error;
  }
}

async function lockWithSocket(directory: string): Promise<net.Server> {
  const tempName = `lock.${crypto.randomBytes(8).toString('hex')}.new`;
  const server = await withSocketAddress(directory, tempName, (at) => listen(directory, at));
  try {
    removeStaleLocks(directory, await claimNumber(directory, tempName));
    return server;
  } catch (error) {
    await closeServer(server);
    removeFileSync(path.join(directory, tempName));
    throw error;
  }
}

async function claimNumber(directory: string, tempName: string): Promise<number> {
  for (let attempts = 0; attempts < attemptsMax; attempts++) {
    const highest = highestLockNumber(directory);
    const holder = await probeSockets(directory, highest);
    if (holder.description !== undefined) throw lockedError(directory, holder);
    const ownNumber = highest + 1;
    if (!tryLink(path.join(directory, tempName), path.join(directory, `lock.${ownNumber}`)))
      continue;
    if (highestLockNumber(directory) === ownNumber) return ownNumber;
    removeFileSync(path.join(directory, `lock.${ownNumber}`));
  }
  throw new RslError(
    'RSL_STORAGE_LOCKED',
    `${directory}: lost the race for the lock ${attemptsMax} times; stop the other processes`,
  );
}

function highestLockNumber(directory: string): number {
  const numbers = fs.readdirSync(directory).map((name) => Number(lockPattern.exec(name)?.[1] ?? 0));
  return Math.max(0, ...numbers);
}

/** Creates a hard link. Returns false if another process won the race for the lock. */
function tryLink(from: string, to: string): boolean {
  try {
    fs.linkSync(from, to);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // ENOENT: the winner has already deleted our socket, in `removeStaleLocks`.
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

async function probeSockets(
  directory: string,
  highest = highestLockNumber(directory),
): Promise<Holder> {
  return highest === 0 ? {} : withSocketAddress(directory, `lock.${highest}`, probeHolder);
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
      const isFull = cause.code === 'ENOSPC' || cause.code === 'EDQUOT';
      const advice = isFull
        ? 'free some space or inodes (see df -i)'
        : 'use a writable local file system';
      reject(new RslError('RSL_STORAGE_UNUSABLE', `${problem}; ${advice}`, { cause }));
    });
    server.listen(address, () => {
      server.on('error', () => {});
      resolve(server);
    });
  });
}

/** Deletes every `lock.<n>` below `ownNumber`, and every temporary socket name. */
function removeStaleLocks(directory: string, ownNumber: number): void {
  for (const name of fs.readdirSync(directory)) {
    const match = lockPattern.exec(name);
    const isOlderLock = match !== null && Number(match[1]) < ownNumber;
    if (isOlderLock || tempPattern.test(name)) removeFileSync(path.join(directory, name));
  }
}

const closeServer = (server: net.Server): Promise<void> =>
  new Promise((resolve) => server.close(() => resolve()));
