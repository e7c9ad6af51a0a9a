/**
 * Runs the handshake on an RDMA connection, which is called a lane. Each side sends a hello message
 * with the number (`credits`) and size (`slotBytes`) of its receive buffers. Depending on the
 * security mode, the sides then verify the shared key and start encrypting ("sealing") messages.
 * The connecting side is called 'dialed', and the accepting side 'answered'.
 */
import { frameError } from '@rsl/core/protocol';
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
import { Unsealer, authTagBytes, Sealer } from './seal.ts';

/** The size of the header that the native addon prepends to each message. */
const headerBytes = 4;

export class Authenticator {
  readonly #settings: RdmaSettings;

  constructor(settings: RdmaSettings) {
    this.#settings = settings;
  }

  createLocalHello(): RdmaHello {
    const { tuning, security } = this.#settings;
    return createHello(tuning.credits, tuning.slotBytes, security);
  }

  /**
   * Accepts a connect request. Unless the security mode is 'none', no data is delivered until the
   * peer proves that it has the shared key.
   */
  acceptInbound(socket: RdmaSocket, network: NativeNetwork, lane: number): void {
    const remote = this.#checkSecurityMode(decodeHello(network.privateData(lane)));
    const local = this.createLocalHello();
    const hellos = [remote, local] as const;
    const { sharedKey, security } = this.#settings;
    if (security === 'none') {
      network.accept(lane, local.bytes);
      this.#startLane(socket, network, remote);
      return;
    }
    network.accept(lane, Buffer.concat([local.bytes, computeProof(sharedKey, 'answered', hellos)]));
    socket.proofHandler = (proof) => {
      verifyProof(proof, computeProof(sharedKey, 'dialed', hellos));
      this.#enableEncryption(socket, 'answered', hellos);
      this.#startLane(socket, network, remote);
    };
  }

  /**
   * Verifies the reply to our connect request and sends our key proof. May throw RSL_FRAME_INVALID.
   */
  completeOutbound(socket: RdmaSocket, network: NativeNetwork, local: RdmaHello): void {
    const { lane } = socket;
    if (lane === undefined) return;
    const reply = network.privateData(lane);
    const remote = this.#checkSecurityMode(decodeHello(reply));
    const hellos = [local, remote] as const;
    const { sharedKey, security } = this.#settings;
    if (security !== 'none') {
      const proof = reply.subarray(helloBytes, helloBytes + proofBytes);
      verifyProof(proof, computeProof(sharedKey, 'answered', hellos));
      socket.write(computeProof(sharedKey, 'dialed', hellos));
    }
    this.#startLane(socket, network, remote);
    this.#enableEncryption(socket, 'dialed', hellos);
  }

  #startLane(socket: RdmaSocket, network: NativeNetwork, { credits, slotBytes }: RdmaHello): void {
    if (socket.lane !== undefined) network.start(socket.lane, credits, slotBytes);
    socket.markOpen();
  }

  #checkSecurityMode(remote: RdmaHello): RdmaHello {
    const { security } = this.#settings;
    if (remote.security === security) return remote;
    throw frameError(
      `handshake: the peer's security mode is '${remote.security}' but ours is '${security}'; ` +
        'use the same sharedKey and seal options on all members',
    );
  }

  #enableEncryption(
    socket: RdmaSocket,
    side: 'dialed' | 'answered',
    hellos: readonly [RdmaHello, RdmaHello],
  ): void {
    const { sharedKey, security } = this.#settings;
    if (security !== 'sealed') return;
    const otherSide = side === 'dialed' ? 'answered' : 'dialed';
    const slotBytes = Math.min(hellos[0].slotBytes, hellos[1].slotBytes);
    socket.encryption = {
      sealer: new Sealer(deriveSealKey(sharedKey, side, hellos)),
      unsealer: new Unsealer(deriveSealKey(sharedKey, otherSide, hellos)),
      plaintextBytesMax: slotBytes - headerBytes - authTagBytes,
    };
  }
}
