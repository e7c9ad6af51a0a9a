/** A test peer that numbers the frames it sends and records the numbers it receives. */
import assert from 'node:assert/strict';
import { TestPeer, type TestOptions } from './test-peer.ts';

const frameBytes = 3_000;

export class SequencedPeer {
  readonly peer: TestPeer;
  readonly received: number[] = [];
  sentCount = 0;

  private constructor(peer: TestPeer) {
    this.peer = peer;
    peer.onFrame = (frame) => void this.received.push(Buffer.from(frame).readUInt32LE());
  }

  static async open(id: number, options: TestOptions): Promise<SequencedPeer> {
    return new SequencedPeer(await TestPeer.open(id, options));
  }

  isConnectedTo(id: number): boolean {
    return this.peer.up.has(id);
  }

  send(to: number, frames: number): void {
    for (let i = 0; i < frames; i += 1) {
      const frame = Buffer.alloc(frameBytes);
      frame.writeUInt32LE((this.sentCount += 1));
      assert.ok(this.peer.sendFrame(to, frame), 'the peer is up and the send queue has space');
    }
  }

  hasReceivedLastFrom(other: SequencedPeer): boolean {
    return this.received.at(-1) === other.sentCount;
  }

  /** Frames may be lost when a connection breaks, but never duplicated or reordered. */
  assertReceivedInOrder(): void {
    const inOrder = [...new Set(this.received)].toSorted((a, b) => a - b);
    assert.deepEqual(this.received, inOrder, 'frames arrive in order, without duplicates');
  }
}
