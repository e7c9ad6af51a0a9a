/** Runs rsl-server on Kubernetes as the deployment guide says, and restarts it under load. */
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import pWaitFor from 'p-wait-for';
import { connectAndSend, ErrorReply, type Reply } from '../../cluster/connection.ts';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { deployPath, memberIds, readDeployFile } from '../../cluster/deployments.ts';
import { FixedRateLoad } from '../faults/fixed-rate-load.ts';
import { callApi } from './control-plane.ts';
import type { Image } from './image.ts';
import type { Kubelet } from './kubelet.ts';
import { type Checks, KubernetesChecks } from './kubernetes.ts';
import { outputOf } from './programs.ts';

export class ServerChecks extends KubernetesChecks {
  #acknowledged: readonly string[] = [];

  /** Puts the image's rsl-server on the PATH, and the folder `deploy` in `folder`. */
  constructor(kubelet: Kubelet, image: Image, folder: string) {
    const guide = deployPath('../docs/guide/deployment.md');
    super(kubelet, { name: 'rsl', namespace: 'db', folder, guide, peerPort: 7401 });
    const bin = join(folder, 'bin');
    mkdirSync(bin);
    symlinkSync(
      join(image.root, 'opt/rsl-server/dist/production/main.js'),
      join(bin, 'rsl-server'),
    );
    symlinkSync(deployPath(''), join(folder, 'deploy'));
    process.env['PATH'] = `${bin}:${process.env['PATH']}`;
  }

  protected ownChecks(): Checks {
    return {
      'Kubernetes refuses a misspelt field and a privileged pod': () => this.#refuseMistakes(),
      'a pod reloads its certificates': () => this.#reloadCertificates(),
      'a rolling restart stops one member at a time': () => this.#restart(),
    };
  }

  async #refuseMistakes(): Promise<void> {
    const apply = (input: string): Promise<string> =>
      this.shell('kubectl -n db apply --dry-run=server -f -', input);
    const manifest = readDeployFile('kubernetes/rsl.yaml');
    await assert.rejects(apply(manifest.replace('minReady', 'minRaedy')), /unknown field/);
    const privileged = (text: string): string =>
      text.replace(/allowPrivilegeEscalation("?): ?false/, 'privileged$1: true');
    await assert.rejects(apply(privileged(manifest)), /would violate PodSecurity/);
    const { spec } = await callApi<{ spec: object }>('GET', `${this.api}/pods/rsl-1`);
    const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'x' }, spec });
    await assert.rejects(apply(privileged(pod)), /forbidden: violates PodSecurity/);
  }

  async #reloadCertificates(): Promise<void> {
    const { exec, readLog } = this.pod(1).container ?? assert.fail();
    const [, command = ''] = this.commandInGuide('kill -HUP').split(' -- ');
    outputOf(await exec(['sh', '-c', command]));
    await pWaitFor(() => readLog().includes('reloaded'), waitOptions('the reload'));
  }

  async #restart(): Promise<void> {
    const service = { ...(await this.proxyService()), tls: this.#tlsFor('rsl.db.svc') };
    const load = new FixedRateLoad([service], { clients: 6, perSecond: 100 });
    await pWaitFor(() => load.acknowledged.length > 0, waitOptions('the first write'));
    const startMs = performance.now();
    await this.rollOut('rollout restart');
    const longestPauseMs = load.longestPauseSince(startMs);
    await load.stop();
    this.#acknowledged = load.acknowledged;
    console.log(`  ${load.acknowledged.length} writes, longest pause ${longestPauseMs} ms`);
    assert.deepEqual(load.errors, []);
  }

  protected async expectWriteToFail(id: number): Promise<void> {
    const reply = await this.#call(id, 'SET', 'minority', '1');
    assert(reply instanceof ErrorReply, 'A write has succeeded.');
  }

  protected async checkWrites(): Promise<void> {
    const keys = this.#acknowledged;
    for (const id of memberIds) assert.deepEqual(await this.#call(id, 'MGET', ...keys), keys);
  }

  /** The server's certificate must be valid for `servername`. */
  #tlsFor(servername: string) {
    return { ...this.adminCredentials(), servername };
  }

  #call(id: number, ...args: readonly string[]): Promise<Reply> {
    const tls = this.#tlsFor(`rsl-${id}.rsl-peers.db.svc`);
    return connectAndSend({ host: this.pod(id).address, port: 6401, tls }, args, hangTimeoutMs);
  }
}
