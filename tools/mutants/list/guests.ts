/** Mutants of the limits on connections that are not admitted. */
import { inFile, type Mutant } from '../mutant.ts';

const guestsTest = 'packages/transport-tcp/test/guests.test.ts';
const conformanceTest = 'packages/transport-tcp/test/conformance.test.ts';

export const guestMutants: readonly Mutant[] = [
  ...inFile(
    'packages/peering/src/link/link.ts',
    [guestsTest],
    [
      {
        name: 'buffers a guest’s large frame',
        rule: 'bounds',
        find: 'if (channel?.isAdmitted === true) return true;',
        replace: 'if (channel !== undefined) return true;',
      },
      {
        name: 'restarts the deadline of a link after its hello',
        rule: 'bounds',
        find: 'owner.context.time.nowMs : votes.openedAtMs',
        replace: 'votes.openedAtMs : owner.context.time.nowMs',
      },
      {
        name: 'lets a guest’s channel admit its link',
        rule: 'bounds',
        find: "channel.isAdmitted && channel.phase !== 'closed'",
        replace: "channel.phase !== 'closed'",
      },
      {
        name: 'accepts any number of guests’ joins on a link',
        rule: 'bounds',
        find: 'this.#guestJoins <= guestJoinsMax(groupCount())',
        replace: 'guestJoinsMax(groupCount()) > 0',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/connection/connection.ts',
    [guestsTest],
    [
      {
        name: 'does not limit the traffic of a link that is not admitted',
        rule: 'bounds',
        find: 'this.#allowedBytes < 0 && !this.#closed',
        replace: 'this.#allowedBytes < 0 && this.#closed',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/connection/eviction.ts',
    [guestsTest],
    [
      {
        name: 'evicts the oldest connection, whichever host floods',
        rule: 'bounds',
        find: 'host.count > (busiest?.count ?? 0)',
        replace: 'busiest === undefined',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/connection/liveness.ts',
    [guestsTest],
    [
      {
        name: 'lets a probe close a connection that is receiving data',
        rule: 'bounds',
        find: 'Math.max(probe.startMs, this.#lastActivityMs)',
        replace: 'probe.startMs',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/connection/handshake.ts',
    [guestsTest],
    [
      {
        name: 'uses the process secret as the process ID',
        rule: 'bounds',
        find: "createHash('sha256').update(secret, 'hex').digest('hex').slice(0, 16)",
        replace: "secret || createHash('sha256').digest('hex')",
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/link/peer-handshake-handler.ts',
    [guestsTest],
    [
      {
        name: 'refuses a member while guests fill connectionsMax',
        rule: 'bounds',
        find: '    while (isFull() && this.#evictOne());\n',
        replace: '',
      },
      {
        name: 'evicts a member for a guest',
        rule: 'bounds',
        find: 'chooseConnectionToEvict(this.#connections, isEvictable)',
        replace: 'chooseConnectionToEvict(this.#connections)',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/transport/peer-transport.ts',
    [guestsTest],
    [
      {
        name: 'names another group to a stranger',
        rule: 'bounds',
        find: 'link.isAdmitted || responder',
        replace: 'link.isUp || responder',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/transport/peer.ts',
    [conformanceTest],
    [
      {
        name: 'keeps a guest connected on a link that another group uses',
        rule: 'bounds',
        find: 'nowMs >= (channel.guestDeadlineMs ?? Infinity)',
        replace: 'nowMs < 0',
      },
      {
        name: 'keeps the limits of a guest that has been listed',
        rule: 'bounds',
        find: '    this.#channel?.setGuestDeadline(undefined);\n',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/peering/src/transport/peer.ts',
    [guestsTest],
    [
      {
        name: 'lets a process that claimed an ID keep out the listed address',
        rule: 'bounds',
        find: 'if (this.#claimantLinks?.delete(link) === true)',
        replace: 'if (this.#claimantLinks?.delete(link) === true && this.#closed)',
      },
    ],
  ),
  ...inFile(
    'packages/transport-tcp/src/protocol-detector.ts',
    ['packages/transport-tcp/test/clients.test.ts'],
    [
      {
        name: 'gives a client’s place to an incomplete hello',
        rule: 'bounds',
        find: 'bytes.length < clientHelloBytes',
        replace: 'bytes.length < magicBytes',
      },
    ],
  ),
];
