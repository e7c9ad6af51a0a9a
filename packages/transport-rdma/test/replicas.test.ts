import { test } from 'vitest';
import { fakeVerbs } from './fake-verbs.ts';
import { playThreeReplicas, ThreeReplicas } from './three-replicas.ts';

test('three replicas elect, serve, lose their leader and take it back', async () => {
  const options = { sharedKey: 'known to all members', libraryFolder: fakeVerbs() };
  await playThreeReplicas(new ThreeReplicas('127.0.0.1', 7_300, options));
});
