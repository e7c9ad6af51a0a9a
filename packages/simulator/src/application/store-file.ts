/**
 * The file of a state on disk. It behaves like a database with a write-ahead log that is synced
 * only now and then: a commit is atomic and survives its process, but a power loss may undo the
 * latest commits. It is outside the data directory, so it outlives a wiped or reverted log.
 */
import { deserialize, serialize } from 'node:v8';
import type { SeededRandom } from '@rsl/testing';
import { type Disk, mountPoint } from '../system/disk.ts';
import { systemError } from '../system/errors.ts';
import type { HostProcess } from '../system/host.ts';
import { Directory, RegularFile } from '../system/inodes.ts';

const directoryPath = `${mountPoint}/store`;
const name = 'state';
const path = `${directoryPath}/${name}`;

export class StoreFile {
  readonly #process: HostProcess;
  readonly #directory: Directory;
  readonly #random: SeededRandom;
  readonly #syncPercent: number;

  constructor(process: HostProcess) {
    const { disk, random } = process.host;
    this.#process = process;
    this.#directory = disk.find(directoryPath) as Directory;
    this.#random = random;
    this.#syncPercent = random.pick([3, 20, 100]);
  }

  /** Returns the contents of the last commit, if any. */
  read(): unknown {
    const file = this.#directory.entries.get(name);
    return file instanceof RegularFile ? deserialize(file.readAll()) : undefined;
  }

  /** Throws if a fault fails the write. */
  commit(contents: unknown): void {
    const process = this.#process;
    // A process that is killed in the middle of a callback still runs to the end of that callback.
    if (process.isKilled) return;
    const code = process.host.disk.hooks.beforeAccess('write', path, 'write');
    if (process.isKilled) return;
    if (code !== undefined) throw systemError(code, 'write', path);
    const file = new RegularFile(0);
    file.write(serialize(contents), 0);
    file.sync();
    this.#directory.change([name, file]);
    if (this.#random.chance(this.#syncPercent)) this.#directory.sync();
  }
}

/** True for the error with which `commit` reports a fault, or a copy from another thread. */
export const isStoreWriteError = (error: unknown): boolean =>
  error instanceof Error && error.message === systemError('EIO', 'write', path).message;

/** Prepares a new disk for a store. */
export function createStoreDirectory(disk: Disk): void {
  disk.link(directoryPath, 'mkdir', Directory);
  disk.parentOf(directoryPath, 'fsync')[0].sync();
}

/** Durably deletes the state on a disk, if it has one. */
export function eraseStore(disk: Disk): void {
  disk.erase(path);
}
