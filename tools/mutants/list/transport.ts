/** Mutants of peer links, client connections and the shared runtime. */
import { inFile, type Mutant } from '../mutant.ts';

const misbehavingPeersTest = 'packages/transport-tcp/test/misbehaving-peers.test.ts';
const handshakeTest = 'packages/peering/test/handshake.test.ts';
const linksTest = 'packages/transport-tcp/test/links.test.ts';
const floodTest = 'packages/transport-tcp/test/integration/flood.test.ts';
const groupsTest = 'packages/transport-tcp/test/groups.test.ts';
const runtimeTest = 'packages/core/test/runtime.test.ts';
const clientConformanceTest = 'packages/transport-tcp/test/client-conformance.test.ts';
const clientHandshakeTest = 'packages/transport-tcp/test/client-handshake.test.ts';
const clientsTest = 'packages/transport-tcp/test/clients.test.ts';
const clientTimeoutsTest = 'packages/transport-tcp/test/client-timeouts.test.ts';
const endpointTest = 'packages/transport-tcp/test/endpoint.test.ts';
const clientNetworkTest = 'packages/core/test/client-network.test.ts';
const lanesTest = 'packages/core/src/lanes/lanes.test.ts';
const livenessTest = 'packages/peering/test/liveness.test.ts';

export const transportMutants: readonly Mutant[] = [
  ...inFile(
    'packages/peering/src/connection/handshake.ts',
    [handshakeTest],
    [
      {
        name: 'does not verify the checksum of a peer handshake',
        rule: 'S8',
        find:
          'checkField(crc32(bytes.subarray(0, crcOffset)) ' +
          "=== bytes.readUInt32LE(crcOffset), 'checksum');",
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/link/admission.ts',
    [misbehavingPeersTest],
    [
      {
        name: 'accepts a join addressed to another replica',
        rule: 'S2',
        find: 'if (join.id === 0 || (join.targetId !== 0 && join.targetId !== local.id)) return',
        replace: 'if (join.id === 0) return',
        killers: [misbehavingPeersTest, groupsTest],
      },
      {
        name: 'accepts a peer handshake of another version',
        rule: 'S8',
        find: 'hello.versionMin > protocolVersion || hello.versionMax < protocolVersion',
        replace: 'hello.versionMin < 0',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/link/remote-process.ts',
    [misbehavingPeersTest, linksTest],
    [
      {
        name: 'attaches a bulk lane to the wrong link',
        rule: 'S2a',
        find: ' && link.number === hello.link',
        replace: '',
      },
      {
        name: 'drops both links when two processes dial each other',
        rule: 'L6',
        find: 'this.context.processId < this.processId',
        replace: 'this.context.processId !== this.processId',
        killers: [linksTest],
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/link/link.ts',
    [misbehavingPeersTest],
    [
      {
        name: 'accepts a reused channel number',
        rule: 'bounds',
        find: '|| number <= this.#highestInboundChannel) {',
        replace: ') {',
      },
      {
        name: 'accepts two replicas of one group on a link',
        rule: 'S2',
        find: 'existing !== undefined && existing.peer?.id !== peer.id',
        replace: 'existing?.peer?.id === 0',
      },
      {
        name: 'closes the whole link on one group’s invalid frame',
        rule: 'bounds',
        find: 'if (!(error instanceof FrameError)) throw error;',
        replace: 'if (!(error instanceof FrameError) || this.isUp) throw error;',
      },
      {
        name: 'queues join replies without a limit',
        rule: 'bounds',
        find: 'if (this.votesLane.controlBytes > controlBytesMax) {',
        replace: 'if (this.votesLane.controlBytes < 0) {',
        killers: [floodTest],
      },
      {
        name: 'never closes an idle link',
        rule: 'bounds',
        find: 'nowMs - this.#unadmittedSinceMs >= settings.handshakeTimeoutMs',
        replace: 'this.#unadmittedSinceMs - nowMs >= settings.handshakeTimeoutMs',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/transport/peer.ts',
    [linksTest, groupsTest],
    [
      {
        name: 'lets a duplicate replica on another link replace a live peer',
        rule: 'S2',
        find: 'else if (channel.link !== join.link) {',
        replace: 'else if (channel.link !== join.link && this.#closed) {',
        killers: [misbehavingPeersTest],
      },
      {
        name: 'does not check which replica accepted a join',
        rule: 'S2',
        find: 'peer.id !== this.id || peer.targetId !== this.#owner.local.id',
        replace: 'peer.id === 0',
        killers: [misbehavingPeersTest],
      },
      {
        name: 'withdraws both joins when two replicas join each other',
        rule: 'L6',
        find: 'this.#outboundJoin !== undefined && this.#owner.local.id > this.id',
        replace: 'this.#outboundJoin !== undefined && this.#closed',
        killers: [groupsTest],
      },
      {
        name: 'never times out an accepted join that is not opened',
        rule: 'bounds',
        find: "channel.phase === 'accepted' && nowMs >= channel.deadlineMs",
        replace: "channel.phase === 'accepted' && nowMs < 0",
        killers: [misbehavingPeersTest],
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/connection/write-scheduler.ts',
    [groupsTest],
    [
      {
        name: 'lets one group’s traffic starve the others',
        rule: 'bounds',
        find: 'this.#chunks.takeFrames(channelQuantumBytes)',
        replace: 'this.#chunks.takeAll()',
        killers: ['packages/peering/test/framing.test.ts'],
      },
      {
        name: 'does not limit a group’s send queue',
        rule: 'bounds',
        find: '&& totalBytes <= sendQueueBytesMax - this.queuedBytes',
        replace: '',
      },
      {
        name: 'signals drain before the rejected frame fits',
        rule: 'bounds',
        find: 'queuedBytes > 0 && queuedBytes + this.#neededFreeBytes > sendQueueBytesMax',
        replace: 'queuedBytes < 0',
        killers: [clientsTest],
      },
    ],
  ),
  ...inFile(
    'packages/core/src/runtime.ts',
    [runtimeTest],
    [
      {
        name: 'closes the shared transport when one replica closes',
        rule: 'bounds',
        find: '        endpoint?.close();',
        replace: '        await shared.close();',
      },
      {
        name: 'does not close starting replicas when the runtime closes',
        rule: 'bounds',
        find: '    this.#replicas.add(starting);',
        replace: '',
      },
      {
        name: 'does not release the group name after a failed start',
        rule: 'bounds',
        find: '      this.#groups.delete(group);\n      this.#replicas.delete(starting);',
        replace: '      this.#replicas.delete(starting);',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/connection/connection.ts',
    [clientTimeoutsTest],
    [
      {
        name: 'times out the peer while reading is paused',
        rule: 'bounds',
        find: 'if (this.#paused) {',
        replace: 'if (this.#paused && this.#closed) {',
      },
      {
        name: 'sends no keep-alives while reading is paused',
        rule: 'bounds',
        find: 'if (this.#liveness.isPingDue(nowMs)) this.#sendKeepalive',
        replace: 'if (this.#closed) this.#sendKeepalive',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/client-handshake.ts',
    [clientHandshakeTest],
    [
      {
        name: 'does not verify the checksum of a client handshake',
        rule: 'S8',
        find: 'if (crc32(bytes.subarray(0, crcOffset)) !== bytes.readUInt32LE(crcOffset)) {',
        replace: 'if (bytes.length < crcOffset) {',
      },
      {
        name: 'accepts a client handshake of another version',
        rule: 'S8',
        find: 'if (bytes[4] !== version || bytes.readUInt16LE(5) !== lineBreak) {',
        replace: 'if (bytes.readUInt16LE(5) !== lineBreak) {',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tcp-client-connection.ts',
    [clientsTest, clientConformanceTest],
    [
      {
        name: 'ignores the other side’s frame size limit',
        rule: 'bounds',
        find: 'Math.min(frameBytesMax, this.#frameBytesMax)',
        replace: 'this.#frameBytesMax',
      },
      {
        name: 'sends a client frame of any size',
        rule: 'bounds',
        find: 'if (bytes === 0 || bytes > this.#frameBytesMax) {',
        replace: 'if (bytes === 0) {',
      },
      {
        name: 'keeps a connection open after its frame handler throws',
        rule: 'P9',
        find: 'this.fail(cause);',
        replace: '',
        killers: [clientConformanceTest],
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tcp-client-listener.ts',
    [clientsTest],
    [
      {
        name: 'does not limit the number of client connections',
        rule: 'bounds',
        find: 'this.context.sockets.size - this.#evicted.size >= this.connectionsMax',
        replace: 'this.context.sockets.size < 0',
      },
      {
        name: 'accepts clients before serve is called',
        rule: 'S2',
        find: 'this.#accept === undefined || ',
        replace: '',
        killers: [clientConformanceTest],
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/tcp-client-connector.ts',
    [clientTimeoutsTest],
    [
      {
        name: 'never times out an unanswered dial',
        rule: 'bounds',
        find: 'if (time.nowMs < deadlineMs) continue;',
        replace: 'if (deadlineMs > 0) continue;',
      },
      {
        name: 'keeps ticking when the connector has no connections',
        rule: 'bounds',
        find: 'if (sockets.size > 0) return;',
        replace: 'if (sockets.size >= 0) return;',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/protocol-detector.ts',
    [endpointTest],
    [
      {
        name: 'does not limit the connections that have not identified themselves',
        rule: 'bounds',
        find: 'this.#acceptedAtMs.size >= this.#streamsMax',
        replace: 'this.#acceptedAtMs.size >= this.#streamsMax + 100',
      },
      {
        name: 'never times out a connection that has not identified itself',
        rule: 'bounds',
        find: 'time.nowMs - acceptedAtMs < settings.handshakeTimeoutMs',
        replace: 'acceptedAtMs - time.nowMs < settings.handshakeTimeoutMs',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/shared-port.ts',
    [endpointTest],
    [
      {
        name: 'relays clients beyond connectionsMax to the application thread',
        rule: 'bounds',
        find: 'streams.size - port.unauthenticatedCount >= this.clientsMax',
        replace: 'streams.size < 0',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/stream-relay.ts',
    ['packages/transport-tcp/test/stream-relay.test.ts'],
    [
      {
        name: 'relays bytes without waiting for the reader',
        rule: 'bounds',
        find: 'this.#inFlightBytes >= windowBytes',
        replace: 'this.#inFlightBytes < 0',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/testing/memory-client-connection.ts',
    [clientNetworkTest],
    [
      {
        name: 'reorders frames on an in-memory connection',
        rule: 'P9',
        find: 'if (item?.arrived !== true) return undefined;',
        replace: `const first = this.#inFlight.findIndex(({ arrived }) => arrived);
    if (item === undefined || first < 0) return undefined;
    if (first > 0) this.#inFlight.unshift(...this.#inFlight.splice(first, 1));
    if (first > 0) return this.#inFlight[0];`,
      },
      {
        name: 'delivers frames in flight after an in-memory connection is reset',
        rule: 'P9',
        find: 'if (this.#isClosed) return;',
        replace: '',
      },
      {
        name: 'delivers frames while an in-memory connection is paused',
        rule: 'bounds',
        find: 'other.#isPaused && !other.#isClosed ? undefined : item',
        replace: 'other.#isPaused && other.#isClosed ? undefined : item',
      },
      {
        name: 'signals drain on an in-memory connection before the rejected frame fits',
        rule: 'bounds',
        find: 'if (this.#queuedBytes + this.#refusedBytes > sendQueueBytesMax) return;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/connection/connection.ts',
    [livenessTest],
    [
      {
        name: 'times out a slow reader although writes are making progress',
        rule: 'bounds',
        find: 'if (hasWriteProgress) this.#liveness.recordActivity(nowMs);',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/lanes/lanes-endpoint.ts',
    [lanesTest],
    [
      {
        name: 'accepts frames from a duplicate replica on the other transport',
        rule: 'S2',
        find: 'if (!routes.isActiveOn(transport)) {',
        replace: 'if (routes.activePeer === undefined) {',
      },
      {
        name: 'does not report lost frames when one of two transports disconnects',
        rule: 'L6',
        find: 'const isActivePeerLost = !isUp && routes.isActiveOn(transport);',
        replace:
          'const isActivePeerLost = !isUp && ' +
          'routes.isActiveOn(transport) && !routes.isSamePeerOnBoth;',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/lanes/peer-routes.ts',
    [lanesTest],
    [
      {
        name: 'does not fail the votes lane over to the other transport',
        rule: 'L6',
        find: 'this.transportByLane.votes = votesIfUp ?? bulkIfUp;',
        replace: 'this.transportByLane.votes = votesIfUp;',
      },
    ],
  ),
];
