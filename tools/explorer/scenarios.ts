/**
 * The scenarios. Everything at once would have too many states, so each scenario allows a few kinds
 * of event. The small ones are roughly in the order of their cost.
 */
import type { Scenario, Step } from './model/scenario.ts';

/** Replica 1 leads, and replicas 2 and 3 know that. */
const elected: readonly Step[] = [
  [1, 'campaign'],
  [2, 'receive 1a'],
  [3, 'receive 1a'],
  [1, 'receive 1b from 2'],
  [1, 'receive 1b from 3'],
  [2, 'receive heartbeat'],
  [3, 'receive heartbeat'],
];
/** The leader also knows the store of replica 4, which is about to join. */
const polled: readonly Step[] = [...elected, [4, 'tick'], [1, 'receive poll']];
/** Replica 1 leads, and holds a lease from replica 3. */
const leased: readonly Step[] = [
  [1, 'campaign'],
  [3, 'receive 1a'],
  [1, 'receive 1b'],
  [3, 'receive heartbeat'],
  [1, 'receive lease-grant'],
];
/** Slot 1 is decided, and only replica 1 knows that. */
const decidedBy1And3: readonly Step[] = [
  ...elected,
  [1, 'propose'],
  [3, 'receive 2a'],
  [1, 'receive 2b from 3'],
];
/** Slot 1 is decided. Replica 3 has then become the leader without having the value. */
const lagging: readonly Step[] = [
  ...elected,
  [1, 'propose'],
  [2, 'receive 2a'],
  [1, 'receive 2b from 2'],
  [2, 'receive decided'],
  [3, 'campaign'],
  [1, 'receive 1a from 3'],
  [3, 'receive 1b from 1'],
];

/** Messages that affect who leads and when reads run, but not what a leader proposes. */
const feedback = ['heartbeat-reply', 'nack'];
/** Without these, a follower learns of a decision only from a later 2a. */
const notices = ['heartbeat', 'decided'];
/** @rsl/config-change's reports of progress. A forced change does not wait for them. */
const reports = ['status', 'change-status', 'progress', 'handed-over', 'poll', 'leader-info'];

const remove3 = { edit: { remove: [3] }, isForced: true };
const replace3With4 = {
  edit: { remove: [3], add: [{ id: 4, addresses: { memory: 'replica-4' } }] },
  isForced: true,
};

const slowDisk = { pendingWritesMax: 1, crash: 1 };
/** A 1b or a learn-reply holds one value. */
const shortReplies = { replyValueBytesMax: 1 };
/** Every decided slot is recorded in the log at once. */
const shortPipeline = { slotsInFlightMax: 1 };

/** For every commit. */
export const smallScenarios: readonly Scenario[] = [
  {
    name: 'observer',
    slotsMax: 1,
    setup: elected,
    replicas: [{ propose: 1 }, { campaign: 1, propose: 1 }, {}, { role: 'observer', campaign: 1 }],
    lost: [...feedback, 'decided'],
  },
  {
    name: 'wiped-log',
    slotsMax: 1,
    setup: elected,
    replicas: [{ propose: 1 }, { campaign: 1, propose: 1 }, { wipe: 1 }],
    lost: [...feedback, ...notices],
  },
  {
    name: 'restarted-leader',
    slotsMax: 1,
    setup: elected,
    replicas: [{ propose: 2, campaign: 1, ...slowDisk }, {}, {}],
    lost: [...feedback, ...notices],
  },
  {
    name: 'lease',
    slotsMax: 1,
    usesLeases: true,
    setup: leased,
    replicas: [{ read: 1 }, { campaign: 1, propose: 1 }, { crash: 1 }],
    lost: [...feedback, 'decided'],
  },
  {
    name: 'three-ballots',
    slotsMax: 1,
    replicas: [{ campaign: 2, propose: 1 }, { campaign: 1, propose: 1 }, {}],
    lost: [...feedback, ...notices],
  },
  {
    name: 'split-promises',
    slotsMax: 2,
    setup: elected,
    replicas: [{ propose: 2 }, { campaign: 1, propose: 1 }, {}],
    lost: [...feedback, ...notices],
    limits: shortReplies,
  },
  {
    name: 'crashes',
    slotsMax: 1,
    replicas: [
      { campaign: 1, propose: 1, ...slowDisk },
      { campaign: 1, propose: 1, ...slowDisk },
      slowDisk,
    ],
    lost: [...feedback, ...notices],
  },
  {
    name: 'catch-up',
    slotsMax: 2,
    setup: elected,
    replicas: [{ propose: 2, truncate: 1, executesLate: true }, {}, { tick: 1, crash: 1 }],
    lost: feedback,
    limits: shortPipeline,
  },
  {
    name: 'follower-read',
    slotsMax: 1,
    setup: elected,
    replicas: [{ propose: 1 }, {}, { read: 1, executesLate: true, crash: 1 }],
  },
  {
    name: 'deposed-read',
    slotsMax: 1,
    setup: [...elected, [1, 'receive heartbeat-reply from 3']],
    replicas: [{ read: 1 }, { campaign: 1, propose: 1 }, {}],
    lost: ['nack', 'decided'],
  },
  {
    name: 'new-leader-read',
    slotsMax: 1,
    setup: decidedBy1And3,
    replicas: [{}, { campaign: 1, read: 1 }, {}],
    lost: ['nack', 'decided'],
  },
  {
    name: 'damaged-vote',
    slotsMax: 2,
    setup: elected,
    replicas: [{ propose: 2, damage: 1 }, { campaign: 1, propose: 1 }, {}],
    lost: [...feedback, ...notices],
    limits: { slotsInFlightMax: 2 },
  },
  {
    name: 'deposed-catch-up',
    slotsMax: 1,
    setup: elected,
    replicas: [{ propose: 1, tick: 1, crash: 1 }, { campaign: 1, propose: 1 }, {}],
    lost: feedback,
    limits: shortPipeline,
  },
  {
    name: 'lagging-leader',
    slotsMax: 2,
    setup: lagging,
    replicas: [{}, { campaign: 1, propose: 1 }, { propose: 1, tick: 1 }],
    lost: [...feedback, 'heartbeat'],
  },
  {
    name: 'timeouts',
    slotsMax: 1,
    setup: elected,
    replicas: [
      { propose: 1, ownCampaign: 1 },
      { timeout: 1, ownCampaign: 1, propose: 1 },
      { timeout: 1 },
    ],
    lost: ['heartbeat-reply', 'decided'],
  },
  {
    name: 'transfer',
    slotsMax: 1,
    setup: elected,
    replicas: [{ propose: 1, transfer: 1 }, { ownCampaign: 1, propose: 1 }, {}],
  },
  {
    name: 'two-leaders',
    slotsMax: 2,
    replicas: [{ campaign: 1, propose: 2 }, { campaign: 1, propose: 2 }, {}],
    lost: [...feedback, ...notices],
  },
  {
    name: 'replace-member',
    slotsMax: 2,
    setup: polled,
    change: replace3With4,
    replicas: [{ propose: 1, change: 1, ownCampaign: 1 }, {}, {}, { role: 'joiner' }],
    lost: [...feedback, ...reports, 'heartbeat'],
  },
  {
    name: 'votes-after-stop',
    slotsMax: 2,
    setup: [
      ...elected,
      [1, 'propose'],
      [1, 'propose'],
      [2, 'campaign'],
      [3, 'receive 1a from 2'],
      [2, 'receive 1b from 3'],
    ],
    change: remove3,
    replicas: [{ crash: 1 }, { change: 1, ownCampaign: 1, propose: 1 }, {}],
    lost: [...feedback, ...reports, 'heartbeat', 'announce'],
  },
  {
    name: 'contested-change',
    slotsMax: 2,
    setup: elected,
    change: remove3,
    replicas: [{ propose: 1, change: 1, ownCampaign: 1 }, { campaign: 1, propose: 1 }, {}],
    lost: [...feedback, ...notices, ...reports, 'announce'],
  },
];

/** For `npm run test:nightly`. */
export const largeScenarios: readonly Scenario[] = [
  {
    name: 'every-message',
    slotsMax: 1,
    replicas: [{ campaign: 1, propose: 1 }, { campaign: 1, propose: 1 }, {}],
  },
  {
    name: 'three-candidates',
    slotsMax: 1,
    replicas: [
      { campaign: 1, propose: 1 },
      { campaign: 1, propose: 1 },
      { campaign: 1, propose: 1 },
    ],
    lost: [...feedback, ...notices],
  },
  {
    name: 'two-leaders-with-notices',
    slotsMax: 2,
    replicas: [{ campaign: 1, propose: 2 }, { campaign: 1, propose: 2 }, {}],
    lost: [...feedback, 'heartbeat'],
  },
  {
    name: 'two-leaders-with-crashes',
    slotsMax: 2,
    setup: elected,
    replicas: [{ propose: 2, ...slowDisk }, { campaign: 1, propose: 1 }, slowDisk],
    lost: [...feedback, ...notices],
  },
  {
    name: 'new-leader-crashes',
    slotsMax: 2,
    setup: elected,
    replicas: [{ propose: 2 }, { campaign: 1, propose: 1, pendingWritesMax: 2, crash: 1 }, {}],
    lost: [...feedback, ...notices],
  },
  {
    name: 'lease-transfer',
    slotsMax: 1,
    usesLeases: true,
    setup: leased,
    replicas: [{ read: 1, transfer: 1 }, { ownCampaign: 1, propose: 1 }, {}],
    lost: ['nack', 'decided'],
  },
  {
    name: 'change-with-crash',
    slotsMax: 2,
    setup: elected,
    change: remove3,
    replicas: [{ propose: 1, change: 1, ownCampaign: 1 }, slowDisk, {}],
    lost: [...feedback, ...reports, 'heartbeat'],
  },
  {
    name: 'removed-rival',
    slotsMax: 2,
    setup: elected,
    change: remove3,
    replicas: [{ propose: 1, change: 1, ownCampaign: 1 }, {}, { campaign: 1, propose: 1 }],
    lost: [...feedback, ...reports, 'heartbeat'],
  },
  {
    name: 'contested-replacement',
    slotsMax: 2,
    setup: polled,
    change: replace3With4,
    replicas: [
      { propose: 1, change: 1, ownCampaign: 1 },
      {},
      { campaign: 1, propose: 1 },
      { role: 'joiner', tick: 1, crash: 1 },
    ],
    lost: [...feedback, ...notices, ...reports],
  },
];

export function scenarioNamed(name: string): Scenario {
  const scenario = [...smallScenarios, ...largeScenarios].find((other) => other.name === name);
  if (scenario !== undefined) return scenario;
  throw new Error(`there is no scenario named "${name}"; see npm run explore -- --help`);
}
