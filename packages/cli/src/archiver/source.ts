/** The archiver's connection to the member from which it copies. */
import { isRslError, RslError, type Slot } from '@rsl/core';
import { parseCheckedJson } from '@rsl/core/protocol';
import type { AdminConnection } from '@rsl/node';
import type { ConnectAdminOptions, OperationResult } from '@rsl/node/internal';
import { decodeSlotRun, type SlotRun } from '@rsl/snapshot/archive';

export type LogStatus = OperationResult<'log.status'>;

/** Longer than a failover. After that, another member may do better. */
const statusOptions = { timeoutMs: 5_000 };
const readOptions = { timeoutMs: 15_000 };
/** Several times the largest value of a slot. */
const wholeBytesMax = 256 * 1024 * 1024;

/** A failure of one member or of its connection, as opposed to one of the archive. */
export class SourceError extends Error {
  override readonly cause: Error;

  constructor(cause: unknown) {
    super('a member has failed');
    this.cause = cause as Error;
  }
}

export const rejectAsSource = (cause: unknown): Promise<never> =>
  Promise.reject(new SourceError(cause));

/** All methods reject with a `SourceError`. */
export class Source {
  readonly #node: AdminConnection;
  readonly id: number;
  readonly target: ConnectAdminOptions;

  constructor(node: AdminConnection, id: number, target: ConnectAdminOptions) {
    this.#node = node;
    this.id = id;
    this.target = target;
  }

  /** With `retainFrom`, the member retains its log from that slot on for a while. */
  status(args: { readonly retainFrom?: Slot } = {}): Promise<LogStatus> {
    return this.#node.call('log.status', args, statusOptions).catch((cause: unknown) => {
      const isTooOld = isRslError(cause) && cause.message.includes('has no operation');
      if (!isTooOld) return rejectAsSource(cause);
      const problem = `member ${this.id} runs a version of RSL without the operation log.read`;
      const advice = 'upgrade the members, and until then run `backup` without --follow';
      return rejectAsSource(new RslError('RSL_INCOMPATIBLE', `${problem}; ${advice}`));
    });
  }

  /** Returns one or more slots, starting at `from`. */
  readSlots(from: Slot): Promise<SlotRun> {
    return readWhole((offset) => this.#node.call('log.read', { from, offset }, readOptions))
      .then((bytes) => {
        const run = decodeSlotRun(bytes);
        if (run.slots[0]?.slot === from) return run;
        throw new RslError('RSL_FRAME_INVALID', `member ${this.id} did not send slot ${from}`);
      })
      .catch(rejectAsSource);
  }

  /** Returns the text of a release's file, or undefined if the member has no intact one. */
  readRelease(id: string): Promise<string | undefined> {
    return readWhole((offset) => this.#node.call('release.read', { id, offset }, readOptions))
      .then((bytes) => {
        const text = bytes.toString();
        return parseCheckedJson(text, { file: id, version: 1 })?.['id'] === id ? text : undefined;
      })
      .catch((cause) =>
        isRslError(cause, 'RSL_RELEASE_MISSING') ? undefined : rejectAsSource(cause),
      );
  }

  close(): void {
    this.#node.close();
  }
}

/** Joins the parts of a reply. Each part starts with the size of the whole, as a u32. */
async function readWhole(readPart: (offset: number) => Promise<Uint8Array>): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  let [offset, size] = [0, 0];
  do {
    const part = await readPart(offset);
    size = part.length > 4 ? Buffer.from(part.subarray(0, 4)).readUInt32LE() : offset;
    if (size > wholeBytesMax) throw new RslError('RSL_FRAME_INVALID', `a reply has ${size} bytes`);
    parts.push(part.subarray(4));
    offset += part.length - 4;
  } while (offset < size && offset > 0);
  return Buffer.concat(parts);
}
