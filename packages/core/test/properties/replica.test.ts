/** Checks safety and eventual progress of a cluster under random interleavings and faults. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Action, arbitraryActions, ActionRunner, type ActionProfile } from './actions.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';
import { ModelCluster } from './model-cluster.ts';
import type { SettingsOverrides } from '../paxos/fixture.ts';

/** Small enough that runs reach every limit. */
const smallLimits = {
  limits: { slotsInFlightMax: 3, voteAheadSlotsMax: 4, replyValueBytesMax: 6, cacheBytesMax: 8 },
};

/** Appends the cluster's trace to any error that `run` throws. */
function withTrace<T>(cluster: ModelCluster, run: () => T): T {
  try {
    return run();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const { trace } = cluster;
    const lines = trace.length <= 400 ? trace : [...trace.slice(0, 200), '…', ...trace.slice(-200)];
    throw new Error(`${reason}\n${lines.join('\n')}`, { cause: error });
  }
}

function runActions(
  profile: ActionProfile,
  actions: readonly Action[],
  overrides: SettingsOverrides = smallLimits,
) {
  const cluster = new ModelCluster(profile.voters, overrides);
  const runner = new ActionRunner(cluster, profile);
  withTrace(cluster, () => {
    for (const action of actions) runner.run(action);
  });
  return { cluster, runner };
}

/** Restarts every replica and runs without faults until `isDone`, for at most `ms`. */
function runWithoutFaults(
  cluster: ModelCluster,
  runner: ActionRunner,
  ms: number,
  isDone: () => boolean,
): void {
  for (const id of cluster.nodes.keys()) cluster.start(id);
  for (const endMs = cluster.nowMs + ms; cluster.nowMs < endMs && !isDone();) {
    cluster.nowMs += 10;
    for (const id of cluster.nodes.keys()) {
      cluster.step(id, { kind: 'tick' });
      cluster.step(id, { kind: 'turn-end' });
      runner.reportExecuted(id, 0);
    }
    for (let i = 0; i < 1_000 && isBusy(cluster); i += 1) runner.syncAndDeliver(1);
  }
}

const isBusy = (cluster: ModelCluster): boolean =>
  cluster.inFlight.length > 0 || [...cluster.nodes.values()].some((node) => node.writes.length > 0);

const leaderOf = (cluster: ModelCluster): number | undefined =>
  [...cluster.nodes].find(([, { replica }]) => (replica?.view.freeSlots ?? 0) > 0)?.[0];

/** Checks that a leader emerges and that every replica executes a newly proposed command. */
function expectRecovery({ cluster, runner }: ReturnType<typeof runActions>): void {
  const texts: string[] = [];
  let proposedAtMs = -Infinity;
  const isExecutedEverywhere = (): boolean => {
    const leader = leaderOf(cluster);
    // A proposal may be lost with its leader, so propose a new command every second.
    if (leader !== undefined && cluster.nowMs - proposedAtMs >= 1_000) {
      texts.push(runner.propose(leader));
      proposedAtMs = cluster.nowMs;
    }
    return texts.some((text) => [...cluster.nodes.values()].every((n) => n.texts.includes(text)));
  };
  withTrace(cluster, () => {
    runWithoutFaults(cluster, runner, 20_000, isExecutedEverywhere);
    expect(isExecutedEverywhere(), 'every replica executes a new command').toBe(true);
  });
}

test(
  'three replicas never disagree, and make progress once the faults end',
  async () => {
    const profile: ActionProfile = { voters: 3, actions: 150 };
    await fc.assert(
      fc.property(arbitraryActions(profile), (actions) =>
        expectRecovery(runActions(profile, actions)),
      ),
      propertyRuns(301, 150),
    );
  },
  propertyTimeoutMs,
);

test(
  'five replicas never disagree, and make progress once the faults end',
  async () => {
    const profile: ActionProfile = { voters: 5, actions: 200 };
    await fc.assert(
      fc.property(arbitraryActions(profile), (actions) =>
        expectRecovery(runActions(profile, actions)),
      ),
      propertyRuns(302, 30),
    );
  },
  propertyTimeoutMs,
);

test(
  'dueling proposers never disagree',
  async () => {
    const profile: ActionProfile = { voters: 3, actions: 250, duels: true };
    await fc.assert(
      fc.property(arbitraryActions(profile), (actions) =>
        expectRecovery(runActions(profile, actions)),
      ),
      propertyRuns(306, 100),
    );
  },
  propertyTimeoutMs,
);

test(
  'replicas with leases never disagree or serve a stale read, and make progress',
  async () => {
    // All replicas share one clock here. leases.test.ts covers clock drift.
    const profile: ActionProfile = { voters: 3, actions: 250, duels: true };
    const withLease = { ...smallLimits, lease: { durationMs: 250, drift: 0.001 } };
    await fc.assert(
      fc.property(arbitraryActions(profile), (actions) =>
        expectRecovery(runActions(profile, actions, withLease)),
      ),
      propertyRuns(307, 100),
    );
  },
  propertyTimeoutMs,
);

test(
  'unreadable votes on one replica affect neither safety nor progress',
  async () => {
    const profile: ActionProfile = { voters: 3, actions: 150, losesVotesOf: 2 };
    await fc.assert(
      fc.property(arbitraryActions(profile), (actions) =>
        expectRecovery(runActions(profile, actions)),
      ),
      propertyRuns(303, 60),
    );
  },
  propertyTimeoutMs,
);

test(
  'replicas that truncate their logs never disagree',
  async () => {
    // Progress is not checked, because a replica that lacks truncated slots needs a snapshot.
    const profile: ActionProfile = { voters: 3, actions: 150, truncates: true };
    await fc.assert(
      fc.property(arbitraryActions(profile), (actions) => {
        const { cluster, runner } = runActions(profile, actions);
        withTrace(cluster, () => runWithoutFaults(cluster, runner, 3_000, () => false));
      }),
      propertyRuns(304, 40),
    );
  },
  propertyTimeoutMs,
);

test(
  'no replica executes anything after a stop',
  async () => {
    const profile: ActionProfile = { voters: 3, actions: 150, stops: true };
    await fc.assert(
      fc.property(arbitraryActions(profile), (actions) => {
        const { cluster, runner } = runActions(profile, actions);
        withTrace(cluster, () => {
          runWithoutFaults(cluster, runner, 1_000, () => false);
          for (const { texts } of cluster.nodes.values()) {
            const stopIndex = texts.indexOf('(stop)');
            expect(stopIndex < 0 || stopIndex === texts.length - 1, texts.join(' ')).toBe(true);
          }
        });
      }),
      propertyRuns(305, 60),
    );
  },
  propertyTimeoutMs,
);
