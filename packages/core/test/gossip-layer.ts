import { crc32 } from 'node:zlib';
import type {
  ApplicationLayerContext,
  ApplicationLayer,
  Effect,
  EngineLayer,
  Input,
  Layer,
  LayerCodec,
  Protocol,
  Slot,
} from '@rsl/core/protocol';

interface Said {
  readonly text: string;
}

/** What a replica's gossip has seen, in its order. */
export type GossipEvent =
  | { readonly kind: 'received'; readonly from: number; readonly text: string }
  | { readonly kind: 'connection'; readonly peer: number; readonly up: boolean }
  | { readonly kind: 'executed'; readonly slot: Slot };

export const gossipChannel = 77;

const codec: LayerCodec = {
  kindOf: () => 1,
  laneOf: () => 'votes',
  write(message, out) {
    const bytes = Buffer.from((message as Said).text);
    out.value({ bytes, checksum: crc32(bytes) });
  },
  read: (frame) =>
    frame.kind === 1
      ? { text: Buffer.from(frame.values.nextBytes(frame.fields)).toString() }
      : undefined,
};

/** Says to all others what it is told to, and tells what it has heard. */
class Gossip implements Protocol {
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
        const request = { kind: 'received', from, text: (message as Said).text };
        return [{ kind: 'layer-request', channel, request }];
      }
      case 'connection':
        return [{ kind: 'layer-request', channel, request: { ...input } }];
      default:
        return this.#inner.step(input, nowMs);
    }
  }
}

/** The half beside the state machine: the test's hands and eyes. */
export class GossipApplicationLayer implements ApplicationLayer {
  readonly events: GossipEvent[] = [];
  isClosed = false;
  #host: ApplicationLayerContext | undefined;

  async start(host: ApplicationLayerContext): Promise<void> {
    this.#host = host;
    // Before there is anybody to say it to: it must not get lost on the way to the other half.
    host.respond({ text: 'I begin' });
  }

  broadcast(text: string): void {
    this.#host?.respond({ text });
  }

  fail(error: Error): void {
    this.#host?.fail(error);
  }

  onRequest(order: object): void {
    this.events.push(order as GossipEvent);
  }

  onExecuted(slot: Slot): void {
    this.events.push({ kind: 'executed', slot });
  }

  async close(): Promise<void> {
    this.isClosed = true;
  }
}

export function createGossipLayer(beside: GossipApplicationLayer): Layer {
  const engine: EngineLayer = {
    codec,
    wrap: (inner) => (membership, restored) => new Gossip(inner(membership, restored)),
  };
  return {
    name: 'gossip',
    channel: gossipChannel,
    engine: { open: async () => engine },
    application: { open: async () => beside },
  };
}
