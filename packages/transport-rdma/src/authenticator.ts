import { FrameError } from '@rsl/core';
import {
  verifyProof,
  type RdmaHello,
  helloBytes,
  createHello,
  proofBytes,
  computeProof,
  decodeHello,
  deriveSealKey,
} from './hello.ts';
import type { NativeNetwork } from './native.ts';
import type { RdmaSettings } from './options.ts';
import type { RdmaSocket } from './rdma-socket.ts';
import { Opener, authTagBytes, Sealer } from './seal.ts';

/** What the addon puts before each message. */
const headerBytes = 4;

/** How two processes come to know that they have the same key, and what each takes. */
export class Authenticator {
  readonly #settings: RdmaSettings;

  constructor(settings: RdmaSettings) {
    this.#settings = settings;
  }

  createLocalHello(): RdmaHello {
    const { lanes, security } = this.#settings;
    return createHello(lanes.credits, lanes.slotBytes, security);
  }

  /** Somebody dials: answers, and lets nothing up before a proof. Throws FrameError. */
  acceptInbound(wire: RdmaSocket, network: NativeNetwork, lane: number): void {
    const theirs = this.#guarded(decodeHello(network.greeting(lane)));
    const ours = this.createLocalHello();
    const hellos = [theirs, ours] as const;
    const { sharedKey, security } = this.#settings;
    if (security === 'none') {
      network.accept(lane, ours.bytes);
      this.#opened(wire, network, theirs);
      return;
    }
    network.accept(lane, Buffer.concat([ours.bytes, computeProof(sharedKey, 'answered', hellos)]));
    wire.proofHandler = (proof) => {
      verifyProof(proof, computeProof(sharedKey, 'dialed', hellos));
      this.#sealed(wire, 'answered', hellos);
      this.#opened(wire, network, theirs);
    };
  }

  /** Our dial was accepted: by whom, and then our own proof. Throws FrameError. */
  completeOutbound(wire: RdmaSocket, network: NativeNetwork, ours: RdmaHello): void {
    const { lane } = wire;
    if (lane === undefined) return;
    const answer = network.greeting(lane);
    const theirs = this.#guarded(decodeHello(answer));
    const hellos = [ours, theirs] as const;
    const { sharedKey, security } = this.#settings;
    if (security !== 'none') {
      const proof = answer.subarray(helloBytes, helloBytes + proofBytes);
      verifyProof(proof, computeProof(sharedKey, 'answered', hellos));
      wire.write(computeProof(sharedKey, 'dialed', hellos));
    }
    this.#opened(wire, network, theirs);
    this.#sealed(wire, 'dialed', hellos);
  }

  #opened(wire: RdmaSocket, network: NativeNetwork, { credits, slotBytes }: RdmaHello): void {
    if (wire.lane !== undefined) network.start(wire.lane, credits, slotBytes);
    wire.markOpen();
  }

  #guarded(theirs: RdmaHello): RdmaHello {
    const { security } = this.#settings;
    if (theirs.security === security) return theirs;
    throw new FrameError(
      `handshake: the other side is '${theirs.security}' and this one '${security}' ` +
        '(sharedKey, seal): all members need the same',
    );
  }

  #sealed(
    wire: RdmaSocket,
    side: 'dialed' | 'answered',
    hellos: readonly [RdmaHello, RdmaHello],
  ): void {
    const { sharedKey, security } = this.#settings;
    if (security !== 'sealed') return;
    const other = side === 'dialed' ? 'answered' : 'dialed';
    const slotBytes = Math.min(hellos[0].slotBytes, hellos[1].slotBytes);
    wire.seal = {
      sealer: new Sealer(deriveSealKey(sharedKey, side, hellos)),
      opener: new Opener(deriveSealKey(sharedKey, other, hellos)),
      plaintextBytesMax: slotBytes - headerBytes - authTagBytes,
    };
  }
}
