import { test } from 'vitest';
import { buildFakeVerbs } from './fake-verbs.ts';
import { runFailoverScenario, ThreeReplicas } from './three-replicas.ts';

test('three replicas elect, serve, lose their leader and take it back', async () => {
  const options = { sharedKey: 'known to all members', libraryFolder: buildFakeVerbs() };
  await runFailoverScenario(new ThreeReplicas('127.0.0.1', 7_300, options));
});
