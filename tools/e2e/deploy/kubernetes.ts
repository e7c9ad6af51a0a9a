/** Runs the commands of the deployment guide's section on Kubernetes, and checks their effects. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { ReplicaStatus } from '@rsl/core';
import { connectAdmin } from '@rsl/node';
import pWaitFor from 'p-wait-for';
import { connectAndSend, type Endpoint, ErrorReply, type Reply } from '../../cluster/connection.ts';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { deployPath, memberIds, readDeployFile } from '../../cluster/deployments.ts';
import { FixedRateLoad } from '../faults/fixed-rate-load.ts';
import { callApi, dnsAddress, list, startControlPlane } from './control-plane.ts';
import type { Image } from './image.ts';
import { Kubelet, type PodState } from './kubelet.ts';
import { outputOf, run } from './programs.ts';

const guide = readDeployFile('../docs/guide/deployment.md').split('\n## Kubernetes\n')[1] ?? '';
const [applyScript = '', initScript = ''] = [...guide.matchAll(/^```sh\n(.*?)^```/gms)].map(
  ([, script]) => script,
);
const api = '/api/v1/namespaces/db';

/** Returns the command in the guide's text that contains `words`. */
const commandInGuide = (words: string): string =>
  new RegExp(`\`(kubectl [^\`]*${words}[^\`]*)\``).exec(guide)?.[1] ??
  assert.fail(`The guide has no command with "${words}".`);

/** The methods are the steps of one scenario, in order. */
export class KubernetesChecks {
  readonly #image: Image;
  readonly #directory: string;
  #kubelet!: Kubelet;
  #acknowledged: readonly string[] = [];

  constructor(image: Image, directory: string) {
    this.#image = image;
    this.#directory = directory;
  }

  async apply(): Promise<void> {
    const bin = join(this.#directory, 'bin');
    mkdirSync(bin);
    const program = join(this.#image.root, 'opt/rsl-server/dist/production/main.js');
    symlinkSync(program, join(bin, 'rsl-server'));
    symlinkSync(deployPath(''), join(this.#directory, 'deploy'));
    for (const address of ['10.96.0.1', dnsAddress]) await addLocalAddress(address);
    process.env['PATH'] = `${bin}:${process.env['PATH']}`;
    process.env['KUBECACHEDIR'] = join(this.#directory, 'kubectl-cache');
    process.env['KUBECONFIG'] = await startControlPlane(this.#directory);
    this.#kubelet = new Kubelet(this.#image, this.#directory);
    void this.#kubelet.run();
    await this.#shell(applyScript);
    await pWaitFor(() => this.#kubelet.pods.length === 3, waitOptions('three scheduled pods'));
    assert.equal(new Set(this.#kubelet.pods.map(({ pod }) => pod.spec.nodeName)).size, 3);
  }

  async refuseMistakes(): Promise<void> {
    const apply = (input: string): Promise<string> =>
      this.#shell('kubectl -n db apply --dry-run=server -f -', input);
    const manifest = readDeployFile('kubernetes/rsl.yaml');
    await assert.rejects(apply(manifest.replace('minReady', 'minRaedy')), /unknown field/);
    const privileged = (text: string): string =>
      text.replace(/allowPrivilegeEscalation("?): ?false/, 'privileged$1: true');
    await assert.rejects(apply(privileged(manifest)), /would violate PodSecurity/);
    const { spec } = await callApi<{ spec: object }>('GET', `${api}/pods/rsl-1`);
    const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'x' }, spec });
    await assert.rejects(apply(privileged(pod)), /forbidden: violates PodSecurity/);
  }

  async createGroup(): Promise<void> {
    await Promise.all(memberIds.map((id) => this.#expectNotReady(id)));
    assert.deepEqual(await readyAddresses('rsl'), []);
    // Port forwarding needs a real kubelet.
    const [line = '', id, ports = ''] = /^.* port-forward rsl-(\d) (.*) &$/m.exec(initScript) ?? [];
    for (const port of ports.split(' ').map(Number)) {
      forward('127.0.0.1', port, async () => this.#pod(Number(id)).address);
    }
    assert.match(await this.#shell(initScript.replace(line, '')), /healthy/);
  }

  async checkSelectors(): Promise<void> {
    await this.#waitUntilHealthy();
    for (const service of ['rsl', 'rsl-peers']) {
      for (const { ports } of await endpointSlices(service)) {
        const { spec } = await callApi<Service>('GET', `${api}/services/${service}`);
        assert.deepEqual(portsOf(ports), portsOf(spec.ports));
      }
    }
    await evictInDryRun('rsl-1');
  }

  async reloadCertificates(): Promise<void> {
    const { exec, readLog } = this.#pod(1).container ?? assert.fail();
    const [, command = ''] = commandInGuide('kill -HUP').split(' -- ');
    outputOf(await exec(['sh', '-c', command]));
    await pWaitFor(() => readLog().includes('reloaded'), waitOptions('the reload'));
  }

  async restart(): Promise<void> {
    const { spec } = await callApi<Service>('GET', `${api}/services/rsl`);
    await addLocalAddress(spec.clusterIP);
    let connections = 0;
    forward(spec.clusterIP, 6401, async () => {
      const addresses = await readyAddresses('rsl');
      return addresses[connections++ % addresses.length] ?? assert.fail('No pod is ready.');
    });
    const service = this.#endpoint(spec.clusterIP, 'rsl.db.svc');
    const load = new FixedRateLoad([service], { clients: 6, perSecond: 100 });
    await pWaitFor(() => load.acknowledged.length > 0, waitOptions('the first write'));
    const startMs = performance.now();
    const isUp = (id: number): boolean => {
      const { hasBeenReady, phase } = this.#pod(id);
      return hasBeenReady && phase === 'started';
    };
    this.#kubelet.onChange = () => assert.equal(memberIds.filter(isUp).length, 2);
    const before = await this.#status(1);
    await this.#shell(commandInGuide('rollout restart'));
    await this.#shell('kubectl -n db rollout status statefulset/rsl');
    assert.equal(this.#kubelet.pods.length, 6);
    await this.#waitUntilHealthy();
    const longestPauseMs = load.longestPauseSince(startMs);
    await load.stop();
    this.#acknowledged = load.acknowledged;
    console.log(`  ${load.acknowledged.length} writes, longest pause ${longestPauseMs} ms`);
    assert.deepEqual(load.errors, []);
    assert.deepEqual(storesOf(await this.#status(1)), storesOf(before));
  }

  /**
   * Cuts off member 1 just before member 3 returns with an empty volume. Members 2 and 3 would be a
   * quorum only if member 3 voted as if it remembered its promises.
   */
  async loseVolume(): Promise<void> {
    const before = await this.#status(2);
    const { network, pods } = this.#kubelet;
    const from = this.#pod(1).hostIndex;
    const others = [this.#pod(2).hostIndex, pods.length];
    const old = this.#pod(3);
    this.#kubelet.onChange = ({ phase }) => {
      if (phase === 'starting') for (const to of others) network.blockTraffic(from, to);
    };
    await this.#shell(commandInGuide('delete pvc'));
    await pWaitFor(() => this.#pod(3) !== old, waitOptions('the new pod'));
    await this.#expectNotReady(3);
    const hasJoined = async (): Promise<boolean> => (await this.#status(3)).state !== 'waiting';
    await pWaitFor(hasJoined, waitOptions('member 3 to hear from member 2', 250));
    const { state, store } = await this.#status(3);
    assert.equal(state, 'non-voter');
    const replies = await Promise.all([2, 3].map((id) => this.#call(id, 'SET', 'minority', '1')));
    for (const reply of replies) assert(reply instanceof ErrorReply, 'A write has succeeded.');
    assert(!this.#pod(3).hasBeenReady);
    await assert.rejects(evictInDryRun('rsl-2'), /disruption budget/);

    for (const to of others) network.unblockTraffic(from, to);
    await this.#waitUntilHealthy();
    const after = await this.#status(3);
    assert.deepEqual(after.groupId, before.groupId);
    assert(!storesOf(before).includes(store));
    assert.deepEqual(storesOf(after), [...storesOf(before).slice(0, 2), store]);
  }

  async checkWrites(): Promise<void> {
    const keys = this.#acknowledged;
    for (const id of memberIds) assert.deepEqual(await this.#call(id, 'MGET', ...keys), keys);
  }

  /** Waits until the server has started, and then for a whole readiness probe. */
  async #expectNotReady(id: number): Promise<void> {
    const state = this.#pod(id);
    const answers = (): Promise<boolean> => this.#status(id).then(Boolean, () => false);
    await pWaitFor(answers, waitOptions(`member ${id} to start`, 250));
    // One probe may have begun earlier.
    const probes = state.probes + 2;
    await pWaitFor(() => state.probes >= probes, waitOptions(`the probes of member ${id}`));
    assert(!state.hasBeenReady, `Member ${id} is ready, although it must not vote.`);
  }

  /** Waits until the servers, the Services and the disruption budget all count three members. */
  async #waitUntilHealthy(): Promise<void> {
    const addresses = memberIds.map((id) => this.#pod(id).address).sort();
    const budget = '/apis/policy/v1/namespaces/db/poddisruptionbudgets/rsl';
    const isHealthy = async (): Promise<boolean> => {
      const { status } = await callApi<{ status: Record<string, number> }>('GET', budget);
      const selected = await Promise.all(['rsl', 'rsl-peers'].map(readyAddresses));
      if (status['currentHealthy'] !== 3 || status['disruptionsAllowed'] !== 1) return false;
      if (selected.some((ready) => ready.join() !== addresses.join())) return false;
      const statuses = await Promise.all(memberIds.map((id) => this.#status(id)));
      return statuses.every(({ health }) => health.failuresTolerated === 1);
    };
    await pWaitFor(isHealthy, waitOptions('three healthy members', 500));
  }

  /** Runs commands as an operator would, except that a warning from Kubernetes is an error. */
  #shell(script: string, input = ''): Promise<string> {
    const strictly = 'kubectl() { command kubectl --warnings-as-errors "$@"; }';
    return run(['bash', '-euc', `${strictly}\n${script}`], { cwd: this.#directory, input });
  }

  /** Returns the latest pod of a member. */
  #pod(id: number): PodState {
    const state = this.#kubelet.pods.findLast(({ pod }) => pod.metadata.name === `rsl-${id}`);
    return state ?? assert.fail(`There is no pod rsl-${id}.`);
  }

  #adminCredentials() {
    const read = (file: string): string =>
      readFileSync(join(this.#directory, 'certs', file), 'utf8');
    return { cert: read('client-admin.crt'), key: read('client-admin.key'), ca: read('ca.crt') };
  }

  /** The server's certificate must be valid for `servername`. */
  #endpoint(host: string, servername: string): Endpoint {
    const tls = { ...this.#adminCredentials(), servername };
    return { host, port: 6401, tls };
  }

  #call(id: number, ...args: readonly string[]): Promise<Reply> {
    const endpoint = this.#endpoint(this.#pod(id).address, `rsl-${id}.rsl-peers.db.svc`);
    return connectAndSend(endpoint, args, hangTimeoutMs);
  }

  async #status(id: number): Promise<ReplicaStatus> {
    const node = await connectAdmin({
      address: `${this.#pod(id).address}:7401`,
      tls: this.#adminCredentials(),
      timeoutMs: hangTimeoutMs,
    });
    return node.call('node.status', {}, { timeoutMs: hangTimeoutMs }).finally(() => node.close());
  }
}

type Ports = readonly { readonly name: string; readonly port: number }[];

interface Service {
  readonly spec: { readonly clusterIP: string; readonly ports: Ports };
}

interface EndpointSlice {
  readonly ports: Ports;
  readonly endpoints: readonly { addresses: string[]; conditions: { ready: boolean } }[] | null;
}

const portsOf = (ports: Ports): string[] => ports.map(({ name, port }) => `${name}=${port}`).sort();

const storesOf = ({ members }: ReplicaStatus): string[] => members.map(({ store }) => store);

const endpointSlices = (service: string): Promise<EndpointSlice[]> =>
  list(
    `/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io/service-name=${service}`,
  );

const readyAddresses = async (service: string): Promise<string[]> =>
  (await endpointSlices(service))
    .flatMap(({ endpoints }) => endpoints ?? [])
    .flatMap(({ addresses, conditions }) => (conditions.ready ? addresses : []))
    .sort();

const evictInDryRun = (name: string): Promise<unknown> =>
  callApi('POST', `${api}/pods/${name}/eviction?dryRun=All`, {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name },
  });

const addLocalAddress = (address: string): Promise<string> =>
  run(['ip', 'address', 'add', address, 'dev', 'lo']);

/** Takes the place of kube-proxy: forwards each connection to the same port of a chosen pod. */
function forward(address: string, port: number, choosePod: () => Promise<string>): void {
  const relay = async (client: net.Socket): Promise<void> => {
    client.on('error', () => undefined);
    const pod = net.connect({ host: await choosePod(), port, noDelay: true });
    await pipeline(client, pod, client).catch(() => undefined);
  };
  net.createServer({ noDelay: true }, (client) => void relay(client)).listen(port, address);
}
