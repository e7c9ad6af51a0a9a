/**
 * A phase without new commands or faults. Every recorded side effect must complete or be dropped by
 * the operator, and the watches on all members and remote clients must then reach the final values.
 */
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { ExternalClients } from '../external-clients.ts';
import type { SimGroup } from '../sim-group.ts';
import { NodeApplication } from './node-application.ts';
import { encodePublication, plainPublication, type Publication } from './publication.ts';

/**
 * Limits the deaths in a row, which a leader that is deposed but survives its attempt interrupts.
 * Five suffice: one in an uncounted attempt, two that make a suspect, and two that prove guilt.
 */
const deathsMax = 10;

const applicationsOf = ({ operator }: SimGroup): NodeApplication[] =>
  operator.context.runningMembers.flatMap(({ application, isUp }) =>
    isUp && application instanceof NodeApplication ? application : [],
  );

export async function runDrainPhase(group: SimGroup, external: ExternalClients): Promise<void> {
  const { checkers, clients, environment } = group;
  const { runUntil } = environment.timeline;
  clients.isPaused = external.isPaused = true;
  await runUntil('every effect to complete, and no work to be set aside', () => {
    const application = applicationsOf(group).find(({ hasWorkSetAside }) => hasWorkSetAside);
    application?.resolveSetAsideWork();
    return checkers.effects.pendingCount === 0 && application === undefined;
  });
  const local = applicationsOf(group).flatMap(({ consumer }) => consumer ?? []);
  const consumers = [...local, ...external.watchConsumers];
  for (const consumer of consumers) consumer.expectNewestValues();
  await runUntil('every watch to reach the final value', () =>
    consumers.every(({ isBehind }) => !isBehind),
  );
  clients.isPaused = external.isPaused = false;
}

/** Sends a publication, and waits until it has succeeded or failed. */
export async function publish(
  { clients, environment, operator }: SimGroup,
  publication: Publication,
  random: SeededRandom,
): Promise<void> {
  let hasEnded = false;
  clients.takeExtraTurn(random.pick(operator.context.runningMembers), random, async (turn) => {
    await turn.propose(encodePublication(publication)).finally(() => (hasEnded = true));
  });
  await environment.timeline.runUntil('a publication to end', () => hasEnded);
}

/** Records an effect that kills every leader that runs it, and waits until it is set aside. */
export async function runKillerEffect(group: SimGroup, random: SeededRandom): Promise<void> {
  const { checkers, environment, faults } = group;
  const label = environment.nextCommandId();
  faults.process.killerLabel = label;
  await publish(group, { ...plainPublication, labels: [label] }, random);
  if (!checkers.effects.isRecorded(label)) return;
  const history = checkers.effects.historyOf(label);
  while (!history.wasSetAside) {
    const { length } = history.attempts;
    const { abandonedAttempt = 0 } = history;
    const deaths = history.attempts.filter(({ attempt }) => attempt > abandonedAttempt).length;
    check(deaths <= deathsMax, () => `effect ${label} has killed ${deaths} leaders in a row`);
    const hasMoved = (): boolean => history.wasSetAside || history.attempts.length > length;
    await environment.timeline.runUntil(`effect ${label} to run or be set aside`, hasMoved);
  }
}
