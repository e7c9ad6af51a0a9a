import assert from 'node:assert/strict';
import type { RdmaOptions } from '../src/index.ts';
import { TestPeer } from './test-peer.ts';

const frameBytes = 3_000;

/** A replica that numbers its frames, and keeps the numbers of those that come. */
export class SequencedPeer {
  readonly peer: TestPeer;
  readonly received: number[] = [];
  sentCount = 0;

  private constructor(member: TestPeer) {
    this.peer = member;
    member.onFrame = (frame) => void this.received.push(Buffer.from(frame).readUInt32LE());
  }

  static async open(id: number, options: RdmaOptions): Promise<SequencedPeer> {
    return new SequencedPeer(await TestPeer.open(id, options));
  }

  isConnectedTo(peer: number): boolean {
    return this.peer.up.has(peer);
  }

  send(to: number, frames: number): void {
    for (let i = 0; i < frames; i += 1) {
      const frame = Buffer.alloc(frameBytes);
      frame.writeUInt32LE((this.sentCount += 1));
      assert.ok(this.peer.sendFrame(to, frame), 'it is up, and a queue has room for them');
    }
  }

  hasReceivedLastFrom(other: SequencedPeer): boolean {
    return this.received.at(-1) === other.sentCount;
  }

  /** Frames may be lost when a connection breaks, but none comes twice or before its time. */
  assertReceivedInOrder(): void {
    const inOrder = [...new Set(this.received)].toSorted((a, b) => a - b);
    assert.deepEqual(this.received, inOrder, 'each frame once, and in order');
  }
}
