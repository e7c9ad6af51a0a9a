/** A minimal layer for tests, which broadcasts text and records the events that it observes. */
import { crc32 } from 'node:zlib';
import type { Slot } from '@rsl/core';
import type {
  ApplicationLayer,
  ApplicationLayerContext,
  Effect,
  EngineLayer,
  Input,
  Layer,
  LayerCodec,
  Protocol,
} from '@rsl/core/protocol';

interface GossipMessage {
  readonly text: string;
}

export type GossipEvent =
  | { readonly kind: 'received'; readonly from: number; readonly text: string }
  | { readonly kind: 'connection'; readonly peer: number; readonly up: boolean }
  | { readonly kind: 'executed'; readonly slot: Slot };

export const gossipChannel = 77;

const codec: LayerCodec = {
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

/** The engine side: broadcasts each response, and reports received messages and connections. */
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
    const channel = gossipChannel;
    switch (input.kind) {
      case 'layer-response': {
        const message = input.response;
        return this.view.membership.members.map(({ id: to }) => {
          return { kind: 'layer-send', channel, to, message } as const;
        });
      }
      case 'layer-message': {
        const { from, message } = input;
        const request = { kind: 'received', from, text: (message as GossipMessage).text };
        return [{ kind: 'layer-request', channel, request }];
      }
      case 'connection':
        return [{ kind: 'layer-request', channel, request: { ...input } }];
      default:
        return this.#inner.step(input, nowMs);
    }
  }
}

/** The application side, through which a test drives and observes the layer. */
export class GossipApplicationLayer implements ApplicationLayer {
  readonly events: GossipEvent[] = [];
  isClosed = false;
  #context: ApplicationLayerContext | undefined;

  async start(context: ApplicationLayerContext): Promise<void> {
    this.#context = context;
    // The engine side has not started yet, so this response must be queued until it has.
    context.sendToEngine({ text: 'starting' });
  }

  broadcast(text: string): void {
    this.#context?.sendToEngine({ text });
  }

  fail(error: Error): void {
    this.#context?.fail(error);
  }

  onRequest(request: object): void {
    this.events.push(request as GossipEvent);
  }

  onExecuted(slot: Slot): void {
    this.events.push({ kind: 'executed', slot });
  }

  async close(): Promise<void> {
    this.isClosed = true;
  }
}

export function createGossipLayer(application: GossipApplicationLayer): Layer {
  const engine: EngineLayer = {
    codec,
    wrap: (inner) => (membership, restored) => new GossipProtocol(inner(membership, restored)),
  };
  return {
    name: 'gossip',
    channel: gossipChannel,
    engine: { open: async () => engine },
    application: { open: async () => application },
  };
}
