/** Runs the failover scenario with three replicas over the fake verbs. */
import { test } from 'vitest';
import { buildFakeVerbs } from '../fake-verbs.ts';
import { runFailoverScenario, ThreeReplicas } from '../three-replicas.ts';

test('three replicas survive the loss of their leader, which later catches up', async () => {
  const options = { sharedKey: 'known to all members', libraryFolder: buildFakeVerbs() };
  await runFailoverScenario(new ThreeReplicas('127.0.0.1', 7_300, options));
});
