/**
 * A replica's latest digests (hashes) of its whole state, which members compare to detect
 * divergence. All members hash their states at the same slots, which are far apart.
 */
import { frameError } from '../errors/errors.ts';
import type { Slot } from '../paxos/slot.ts';
import type { ByteReader, ByteWriter } from './bytes.ts';
import type { Comparison } from './checksum-history.ts';

/** Identifies the state that a replica reached by executing all slots up to `slot`. */
export interface StateDigest {
  readonly slot: Slot;
  /** The format version of the content. Digests of different versions are not comparable. */
  readonly layout: number;
  /** SHA-256 of the serialized state, in hex. */
  readonly digest: string;
}

const digestsMax = 4;
const sha256Bytes = 32;

export class DigestHistory {
  readonly isSampled = true;
  /** The history starts at this slot: 0, or the slot of the last `restart`. */
  from: Slot = 0;
  /** The slot whose digest is being computed, or 0. */
  hashingSlot: Slot = 0;
  /** Oldest first. */
  digests: readonly StateDigest[] = [];

  /** The slot of the latest digest, or 0. */
  get through(): Slot {
    return this.digests.at(-1)?.slot ?? 0;
  }

  get isUnused(): boolean {
    return this.from === 0 && this.through === 0 && this.hashingSlot === 0;
  }

  add({ digest, layout, slot }: StateDigest): void {
    this.hashingSlot = 0;
    this.digests = [...this.digests, { slot, layout, digest }].slice(-digestsMax);
  }

  /** Discards the digests, because a snapshot of `slot` has replaced the hashed state. */
  restart(slot: Slot): void {
    this.from = slot;
    this.digests = [];
  }

  at(slot: Slot): StateDigest | undefined {
    return this.digests.find((entry) => entry.slot === slot);
  }

  agreesAt(slot: Slot, other: DigestHistory): boolean {
    const [a, b] = [this.at(slot), other.at(slot)];
    return a !== undefined && a.layout === b?.layout && a.digest === b.digest;
  }

  /**
   * Reports a difference only at the latest slot that can be compared, because equal states make
   * earlier differences irrelevant. Returns undefined if no slot can be compared.
   */
  compare(other: DigestHistory): Comparison | undefined {
    const shared = this.digests.filter(({ layout, slot }) => other.at(slot)?.layout === layout);
    const slot = shared.at(-1)?.slot;
    if (slot === undefined) return undefined;
    const equalThrough = shared.findLast((entry) => this.agreesAt(entry.slot, other))?.slot ?? 0;
    const difference = { slot, subject: 'state', suspectAfter: slot - 1 } as const;
    return {
      comparedAfter: 0,
      equalThrough,
      difference: equalThrough < slot ? difference : undefined,
    };
  }

  write(out: ByteWriter): void {
    out.u64(this.from);
    out.u64(this.hashingSlot);
    out.u8(this.digests.length);
    for (const { digest, layout, slot } of this.digests) {
      out.u64(slot);
      out.u16(layout);
      out.raw(Buffer.from(digest, 'hex'));
    }
  }

  /** Decodes a history, or throws RSL_FRAME_INVALID. */
  static read(reader: ByteReader): DigestHistory {
    const history = new DigestHistory();
    history.from = reader.u64();
    history.hashingSlot = reader.u64();
    const count = reader.u8();
    if (count > digestsMax)
      throw frameError(`expected at most ${digestsMax} digests, got ${count}`);
    history.digests = reader.list(count, () => ({
      slot: reader.slot(),
      layout: reader.u16(),
      digest: Buffer.from(reader.raw(sha256Bytes)).toString('hex'),
    }));
    return history;
  }
}
