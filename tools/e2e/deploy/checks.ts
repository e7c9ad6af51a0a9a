/** Runs the checks of the deploy suite. main.ts starts this file in new namespaces. */
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { deployPath } from '../../cluster/deployments.ts';
import { printCounts } from '../suite.ts';
import { checkCompose } from './compose.ts';
import { readImage } from './image.ts';
import { KubernetesChecks } from './kubernetes.ts';
import { run, runToEnd } from './programs.ts';

const [imageDirectory = ''] = process.argv.slice(2);
const image = readImage(imageDirectory);
const directory = mkdtempSync(join(imageDirectory, 'checks-'));
await run(['ip', 'link', 'set', 'lo', 'up']);
// `ip netns` keeps its names here. Other users of the machine may have the same names.
await run(['mount', '--mkdir', '-t', 'tmpfs', 'tmpfs', '/run/netns']);

const kubernetes = new KubernetesChecks(image, directory);
const checks = {
  'systemd accepts the unit': checkUnit,
  'the image runs a group as the Compose file says': () => checkCompose(image, directory),
  'Kubernetes admits the manifest and its pods': () => kubernetes.apply(),
  'Kubernetes refuses a misspelt field and a privileged pod': () => kubernetes.refuseMistakes(),
  'the pods become ready only after create-group': () => kubernetes.createGroup(),
  'the Services and the disruption budget select the pods': () => kubernetes.checkSelectors(),
  'a pod reloads its certificates': () => kubernetes.reloadCertificates(),
  'a rolling restart stops one member at a time': () => kubernetes.restart(),
  'a member that lost its volume votes only once it is renewed': () => kubernetes.loseVolume(),
  'every member has every acknowledged write': () => kubernetes.checkWrites(),
};

let passed = 0;
// The simulated kubelet and the control plane report their faults as uncaught errors.
process.on('uncaughtException', (error) => {
  printLogs();
  console.error(error);
  printCounts({ passed, failed: 1 });
  process.exit(1);
});
for (const [title, check] of Object.entries(checks)) {
  const startMs = performance.now();
  await check();
  console.log(`ok: ${title} (${Math.round((performance.now() - startMs) / 1_000)} s)`);
  passed += 1;
}
printCounts({ passed });
process.exit(0);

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
