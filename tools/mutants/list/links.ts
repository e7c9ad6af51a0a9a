/** Mutants of the handling of slow links: probes, send windows and held elections. */
import { inFile, type Mutant } from '../mutant.ts';

const killers = ['packages/core/test/slow-links.test.ts'];

export const linkMutants: readonly Mutant[] = [
  ...inFile('packages/core/src/engine/outbound.ts', killers, [
    {
      name: 'lets a link probe overtake the values that it measures',
      rule: 'L6',
      find: "message.route === 'outbound' ? 'bulk' : 'votes'",
      replace: "'votes'",
    },
    {
      name: 'lets a link echo overtake the values that it measures',
      rule: 'L6',
      find: "message.route === 'inbound' ? 'bulk' : 'votes'",
      replace: "'votes'",
    },
  ]),
  ...inFile('packages/core/src/paxos/follower-tracker.ts', killers, [
    {
      name: 'ignores the limit on bytes in flight to a follower',
      rule: 'L6',
      find: ' || !progress.hasRoomFor(value.bytes.length)',
      replace: '',
    },
  ]),
  ...inFile('packages/core/src/paxos/follower-progress.ts', killers, [
    {
      name: 'sends 2a to a restarted follower before it votes again',
      rule: 'L6',
      find: 'if (this.#isAwaiting2b) return false;',
      replace: '',
    },
  ]),
  ...inFile(
    'packages/core/src/limits.ts',
    ['packages/core/test/members/extreme-limits.test.ts'],
    [
      {
        name: 'makes a follower’s log queue smaller than the leader’s window',
        rule: 'L6',
        find: 'logQueueBytesMax: 4 * pipelineBytesMax,',
        replace: 'logQueueBytesMax: 4 * undecidedBytesMax,',
      },
    ],
  ),
  ...inFile('packages/core/src/paxos/links/election-hold.ts', killers, [
    {
      name: 'lets a congested link suppress elections forever',
      rule: 'L1',
      find: 'const congestionTimeoutsMax = 32;',
      replace: 'const congestionTimeoutsMax = 1e9;',
    },
    {
      name: 'waits forever for a promise that makes no progress',
      rule: 'L1',
      find: 'nowMs - sentAtMs < waitMsMax',
      replace: 'waitMsMax > 0',
    },
  ]),
];
