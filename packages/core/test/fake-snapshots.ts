/** A stand-in for @rsl/snapshot, which broadcasts text and records the events that it observes. */
import { crc32 } from 'node:zlib';
import type { Slot } from '@rsl/core';
import type {
  SnapshotsService,
  SnapshotsServiceContext,
  Effect,
  ProtocolWrapper,
  Input,
  SnapshotsPart,
  WrapperCodec,
  Protocol,
} from '@rsl/core/protocol';

interface GossipMessage {
  readonly text: string;
}

export type ServiceEvent =
  | { readonly kind: 'received'; readonly from: number; readonly text: string }
  | { readonly kind: 'connection'; readonly peer: number; readonly up: boolean }
  | { readonly kind: 'executed'; readonly slot: Slot };

const codec: WrapperCodec = {
  kindOf: () => 1,
  laneOf: () => 'votes',
  write(message, out) {
    const bytes = Buffer.from((message as GossipMessage).text);
    out.value({ bytes, checksum: crc32(bytes) });
  },
  read: (frame) =>
    frame.kind === 1
      ? { text: Buffer.from(frame.values.nextBytes(frame.fields)).toString() }
      : undefined,
  sendersOf: () => ['member'],
  recipientsOf: () => ['member'],
};

/**
 * The wrapper: broadcasts each response, and reports received messages and connections. If a
 * response has an `effect`, returns that instead.
 */
class GossipProtocol implements Protocol {
  readonly #inner: Protocol;

  constructor(inner: Protocol) {
    this.#inner = inner;
  }

  get view(): Protocol['view'] {
    return this.#inner.view;
  }

  get isIdle(): boolean {
    return this.#inner.isIdle;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    switch (input.kind) {
      case 'snapshot-response': {
        const message = input.response;
        if ('effect' in message) return [message.effect as Effect];
        return this.view.membership.members.map(({ id: to }) => {
          return { kind: 'snapshot-send', to, message } as const;
        });
      }
      case 'snapshot-message': {
        const { from, message } = input;
        const request = { kind: 'received', from, text: (message as GossipMessage).text };
        return [{ kind: 'snapshot-request', request }];
      }
      case 'connection':
        return [{ kind: 'snapshot-request', request: { ...input } }];
      default:
        return this.#inner.step(input, nowMs);
    }
  }
}

/** The service, through which a test drives and observes the replica. */
export class FakeSnapshotsService implements SnapshotsService {
  readonly events: ServiceEvent[] = [];
  isClosed = false;
  #context: SnapshotsServiceContext | undefined;

  async start(context: SnapshotsServiceContext): Promise<void> {
    this.#context = context;
    // The wrapper has not started yet, so this response must be queued until it has.
    context.sendToEngine({ text: 'starting' });
  }

  broadcast(text: string): void {
    this.#context?.sendToEngine({ text });
  }

  fail(error: Error): void {
    this.#context?.fail(error);
  }

  onRequest(request: object): void {
    this.events.push(request as ServiceEvent);
  }

  onExecuted(slot: Slot): void {
    this.events.push({ kind: 'executed', slot });
  }

  async close(): Promise<void> {
    this.isClosed = true;
  }
}

export function fakeSnapshots(service: FakeSnapshotsService): SnapshotsPart {
  const wrapper: ProtocolWrapper = {
    codec,
    wrap: (inner) => (membership, restored) => new GossipProtocol(inner(membership, restored)),
  };
  return {
    findSnapshotSlot: async () => 0,
    wrapper: { open: async () => wrapper },
    openService: async () => service,
  };
}
