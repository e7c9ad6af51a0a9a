/**
 * Serves an archiver: the executed slots, and the copies of the releases that execute them. The
 * log that it retains for the archiver is limited in size and time, so the group never waits.
 */
import fs from 'node:fs/promises';
import { join } from 'node:path';
import { describeValue } from '@rsl/client/internal';
import {
  type CallOptions,
  InvalidOptionError,
  type PeerAddress,
  type Replica,
  RslError,
  type Slot,
} from '@rsl/core';
import { checkInteger } from '@rsl/core/protocol';
import { encodeSlotRun } from '@rsl/snapshot/archive';
import type { RslNode } from '../api.ts';

interface LogRequest {
  readonly node: Pick<RslNode, 'snapshots'>;
  readonly replica: Pick<Replica, 'barrier' | 'confirm' | 'internals' | 'status'>;
  readonly call: CallOptions;
}

/** Half of a client's frame. A larger slot or release takes several parts. */
const partBytesMax = 4 * 1024 * 1024;
/** These keep a run of slots within one part, and the time to encode it within a few ms. */
const runBytesMax = 2 * 1024 * 1024;
const runSlotsMax = 8_192;

const releaseId = /^[0-9a-f]{16}$/;

export class LogServer {
  readonly #releasesDirectory: string | undefined;
  /** The last slot whose results a linearizable read could have returned. */
  #agreedThrough: Slot = 0;

  constructor(dataDir: string | undefined) {
    this.#releasesDirectory = dataDir === undefined ? undefined : join(dataDir, 'releases');
  }

  /**
   * `through` includes every command that was acknowledged before the call. `retainFrom` is the
   * first slot that the archive lacks.
   */
  async status({ call, node, replica }: LogRequest, retainFrom?: Slot) {
    if (retainFrom !== undefined) node.snapshots.retainLogFrom(retainFrom);
    // A member that is cut off would otherwise look like a member of an idle group.
    const through = await replica.barrier('linearizable', call);
    // While runtimes differ, the others could still outvote this member's results.
    await replica.confirm(call);
    this.#agreedThrough = Math.max(this.#agreedThrough, through);
    const { configuration, firstSlot, leader, members, settings } = replica.status();
    const { list, retainedLog } = node.snapshots;
    const releases = { active: settings.release?.id, stored: await this.#listReleases() };
    const group = { configuration, leader, members: members.map(toPeerAddress) };
    return { ...group, through, firstSlot, releases, retainedLog, snapshot: list[0] };
  }

  async readLog({ replica }: LogRequest, from: Slot, offset: number): Promise<Uint8Array> {
    checkInteger('from', from, 1, Number.MAX_SAFE_INTEGER);
    if (from > this.#agreedThrough) {
      const reason = `slot ${from} is after the last one that log.status has returned`;
      throw new InvalidOptionError('from', `${reason}; call log.status first`);
    }
    const through = Math.min(this.#agreedThrough, from + runSlotsMax - 1);
    const excerpt = await replica.internals.readLog({ from, through, bytesMax: runBytesMax });
    const run = { ...excerpt, group: excerpt.membership.group, name: replica.status().group };
    return partOf(encodeSlotRun(run), offset);
  }

  async readRelease(id: string, offset: number): Promise<Uint8Array> {
    if (typeof id !== 'string' || !releaseId.test(id))
      throw new InvalidOptionError('id', `expected 16 hex digits, got ${describeValue(id)}`);
    const directory = this.#releasesDirectory;
    const file = directory && (await fs.readFile(join(directory, `${id}.json`)).catch(ifMissing));
    if (file instanceof Uint8Array) return partOf(file, offset);
    throw new RslError('RSL_RELEASE_MISSING', `this member has no copy of the release ${id}`);
  }

  async #listReleases(): Promise<string[]> {
    if (this.#releasesDirectory === undefined) return [];
    const names = (await fs.readdir(this.#releasesDirectory).catch(ifMissing)) ?? [];
    return names.flatMap((name) => /^([0-9a-f]{16})\.json$/.exec(name)?.[1] ?? []);
  }
}

const toPeerAddress = ({ addresses, id }: PeerAddress): PeerAddress => ({ id, addresses });

function ifMissing(cause: NodeJS.ErrnoException): undefined {
  if (cause.code === 'ENOENT') return undefined;
  throw new RslError('RSL_STORAGE_UNUSABLE', `cannot read a release: ${cause.message}`, { cause });
}

/** Returns the size of `whole` as a u32, followed by some of its bytes from `offset` on. */
function partOf(whole: Uint8Array, offset: number): Uint8Array {
  checkInteger('offset', offset, 0, whole.length);
  const size = Buffer.alloc(4);
  size.writeUInt32LE(whole.length);
  return Buffer.concat([size, whole.subarray(offset, offset + partBytesMax)]);
}
