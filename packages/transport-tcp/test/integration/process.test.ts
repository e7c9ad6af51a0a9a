/** A peer in a child process that is killed or suspended. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, test } from 'vitest';
import { type TestPeer, openTestPeer, closeAll, until } from '../peer-helpers.ts';

const children: ChildProcess[] = [];

afterEach(async () => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  await closeAll();
});

/** Starts replica 2 as a child process that echoes every frame. Also returns its address. */
async function startEchoProcess(listen: string, peer: TestPeer): Promise<[ChildProcess, string]> {
  const file = fileURLToPath(new URL('../fixtures/echo-process.ts', import.meta.url));
  const child = fork(file, [listen, peer.address]);
  children.push(child);
  const [address] = (await once(child, 'message')) as [string];
  return [child, address];
}

test('reconnects each time a killed process is restarted', async () => {
  const peer1 = await openTestPeer(1, { reconnectDelayMsMax: 100 });
  let [child, address] = await startEchoProcess('127.0.0.1:0', peer1);
  peer1.setPeers({ id: 2, address });
  for (let round = 1; round <= 3; round++) {
    await until(() => peer1.up.has(2), 'peer 2 is up');
    expect(peer1.send(2, `round ${round}`)).toBe(true);
    await until(() => peer1.texts.includes(`round ${round}`), 'the echo has arrived');
    // Kill the process in the middle of a stream of frames.
    for (let i = 0; i < 1_000; i++) peer1.send(2, 'x'.repeat(1_000));
    child.kill('SIGKILL');
    await until(() => !peer1.up.has(2), 'peer 2 is down');
    [child, address] = await startEchoProcess(address, peer1);
  }
  await until(() => peer1.up.has(2), 'peer 2 is up');
  expect(peer1.peerEvents).toEqual(
    Array.from({ length: 7 }, (_, i) => (i % 2 ? 'down 2' : 'up 2')),
  );
});

test('a suspended process goes down, and comes up again when it resumes', async () => {
  const peer1 = await openTestPeer(1, {
    pingIntervalMs: 100,
    deadAfterMs: 400,
    reconnectDelayMsMax: 100,
  });
  const [child, address] = await startEchoProcess('127.0.0.1:0', peer1);
  peer1.setPeers({ id: 2, address });
  await until(() => peer1.up.has(2), 'peer 2 is up');
  child.kill('SIGSTOP');
  await until(() => !peer1.up.has(2), 'peer 2 is down');
  child.kill('SIGCONT');
  await until(() => peer1.up.has(2), 'peer 2 is up again');
  peer1.send(2, 'resumed');
  await until(() => peer1.texts.includes('resumed'), 'the echo has arrived');
});
