/** Runs the checks of the deploy suite. main.ts starts this file in new namespaces. */
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { deployPath } from '../../cluster/deployments.ts';
import { printCounts } from '../suite.ts';
import { checkCompose } from './compose.ts';
import { startControlPlane } from './control-plane.ts';
import { Images } from './image.ts';
import { Kubelet } from './kubelet.ts';
import type { Checks } from './kubernetes.ts';
import { run, runToEnd } from './programs.ts';
import { SeatChecks } from './seat-checks.ts';
import { seatProjectIn } from './seat-images.ts';
import { ServerChecks } from './server-checks.ts';

const [imageDirectory = ''] = process.argv.slice(2);
const images = new Images(imageDirectory);
const serverImage = await images.mount('rsl-server:local');
const directory = mkdtempSync(join(imageDirectory, 'checks-'));
await run(['ip', 'link', 'set', 'lo', 'up']);
// `ip netns` keeps its names here. Other users of the machine may have the same names.
await run(['mount', '--mkdir', '-t', 'tmpfs', 'tmpfs', '/run/netns']);

let passed = 0;
// The simulated kubelet and the control plane report their faults as uncaught errors.
process.on('uncaughtException', (error) => {
  printLogs();
  console.error(error);
  printCounts({ passed, failed: 1 });
  process.exit(1);
});
await Promise.all([
  runInOrder('rsl-server', {
    'systemd accepts the unit': checkUnit,
    'the image runs a group as the Compose file says': () => checkCompose(serverImage, directory),
  }),
  startControlPlane(directory),
]);
const kubelet = new Kubelet(images, directory);
void kubelet.run();
// The two scenarios share the cluster. They run at once, because they mostly wait for Kubernetes.
await Promise.all([
  runInOrder('rsl-server', new ServerChecks(kubelet, serverImage, directory).list()),
  runInOrder('seats', new SeatChecks(kubelet, seatProjectIn(imageDirectory)).list()),
]);
printCounts({ passed });
process.exit(0);

async function runInOrder(subject: string, checks: Checks): Promise<void> {
  for (const [title, check] of Object.entries(checks)) {
    const startMs = performance.now();
    await check();
    console.log(
      `ok: ${subject}: ${title} (${Math.round((performance.now() - startMs) / 1_000)} s)`,
    );
    passed += 1;
  }
}

async function checkUnit(): Promise<void> {
  // systemd requires that the program exists.
  const link = ['--tmpfs', '/usr/local/bin', '--symlink', '/bin/true', '/usr/local/bin/rsl-server'];
  const verify = ['systemd-analyze', 'verify', deployPath('systemd/rsl-server.service')];
  const outcome = await runToEnd(['bwrap', '--dev-bind', '/', '/', ...link, ...verify]);
  // An unknown setting causes only a warning.
  assert.deepEqual(outcome, { isSuccess: true, stdout: '', stderr: '' });
}

function printLogs(): void {
  for (const name of readdirSync(directory)) {
    try {
      const lines = readFileSync(join(directory, name, 'log'), 'utf8').split('\n');
      console.error(`--- ${name}\n${lines.slice(-12).join('\n')}`);
    } catch {
      // Only the folders of processes have a log.
    }
  }
}
