/**
 * The checks that every application on Kubernetes must pass. They run the commands in the section
 * "Kubernetes" of the application's guide, and check their effects.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { ReplicaStatus } from '@rsl/core';
import { connectAdmin } from '@rsl/node';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { memberIds } from '../../cluster/deployments.ts';
import { addLocalAddress, callApi, list } from './control-plane.ts';
import type { Kubelet, PodState } from './kubelet.ts';
import { run } from './programs.ts';

/** The steps of a scenario by title, in order. */
export type Checks = Readonly<Record<string, () => Promise<void>>>;

export interface Application {
  /** Names the StatefulSet, the budget and the clients' Service. The other is NAME-peers. */
  readonly name: string;
  readonly namespace: string;
  /** The folder in which the guide's commands run. */
  readonly folder: string;
  /** A path. The guide's first script applies the manifest, and its second creates the group. */
  readonly guide: string;
  readonly peerPort: number;
}

export abstract class KubernetesChecks {
  readonly #kubelet: Kubelet;
  readonly #application: Application;
  readonly #guide: string;
  readonly #scripts: readonly string[];
  protected readonly api: string;

  constructor(kubelet: Kubelet, application: Application) {
    this.#kubelet = kubelet;
    this.#application = application;
    this.#guide = readFileSync(application.guide, 'utf8').split('\n## Kubernetes\n')[1] ?? '';
    this.#scripts = [...this.#guide.matchAll(/^```sh\n(.*?)^```/gms)].map(([, text = '']) => text);
    this.api = `/api/v1/namespaces/${application.namespace}`;
  }

  list(): Checks {
    return {
      'Kubernetes admits the manifest and its pods': () => this.apply(),
      'the pods become ready only after create-group': () => this.#createGroup(),
      'the Services and the disruption budget select the pods': () => this.#checkSelectors(),
      ...this.ownChecks(),
      'a member that lost its volume votes only once it is renewed': () => this.#loseVolume(),
      'every member has every acknowledged write': () => this.checkWrites(),
    };
  }

  /** The steps that only this application has. One of them must call `rollOut`. */
  protected abstract ownChecks(): Checks;
  /** Sends a write to a member, and asserts that the member answers with an error. */
  protected abstract expectWriteToFail(id: number): Promise<void>;
  protected abstract checkWrites(): Promise<void>;

  protected async apply(): Promise<void> {
    await this.shell(this.#scripts[0] ?? '');
    await pWaitFor(() => this.#pods().length === 3, waitOptions('three scheduled pods'));
    assert.equal(new Set(this.#pods().map(({ pod }) => pod.spec.nodeName)).size, 3);
  }

  async #createGroup(): Promise<void> {
    await Promise.all(memberIds.map((id) => this.#expectNotReady(id)));
    assert.deepEqual(await readyAddresses(this.#application.name), []);
    // Port forwarding needs a real kubelet.
    const script = this.#scripts[1] ?? '';
    const [line = '', id, ports = ''] = /^.* port-forward \w+-(\d) (.*) &$/m.exec(script) ?? [];
    for (const port of ports.split(' ').map(Number)) {
      forward('127.0.0.1', port, async () => this.pod(Number(id)).address);
    }
    assert.match(await this.shell(script.replace(line, '')), /healthy/);
  }

  async #checkSelectors(): Promise<void> {
    await this.#waitUntilHealthy();
    for (const service of this.#services()) {
      for (const { ports } of await endpointSlices(service)) {
        const { spec } = await callApi<Service>('GET', `${this.api}/services/${service}`);
        assert.deepEqual(portsOf(ports), portsOf(spec.ports));
      }
    }
    await this.#evictInDryRun(1);
  }

  /** Spreads the connections to the clients' Service over the ready pods. Returns its address. */
  protected async proxyService(): Promise<{ host: string; port: number }> {
    const { name } = this.#application;
    const { spec } = await callApi<Service>('GET', `${this.api}/services/${name}`);
    const { port } = spec.ports[0] ?? assert.fail(`The Service ${name} has no port.`);
    await addLocalAddress(spec.clusterIP);
    let connections = 0;
    forward(spec.clusterIP, port, async () => {
      const addresses = await readyAddresses(name);
      return addresses[connections++ % addresses.length] ?? assert.fail('No pod is ready.');
    });
    return { host: spec.clusterIP, port };
  }

  /**
   * Runs the guide's command that contains `words`, and checks that it replaces one pod at a time.
   * Calls `onChange` just before each pod gets SIGTERM, and just before its successor starts.
   */
  protected async rollOut(words: string, onChange?: (state: PodState) => void): Promise<void> {
    const { name, namespace } = this.#application;
    const isUp = (id: number): boolean => {
      const { hasBeenReady, phase } = this.pod(id);
      return hasBeenReady && phase === 'started';
    };
    this.#kubelet.onChange.set(namespace, (state) => {
      assert.equal(memberIds.filter(isUp).length, 2);
      onChange?.(state);
    });
    const before = await this.status(1);
    await this.shell(this.commandInGuide(words));
    await this.shell(`kubectl -n ${namespace} rollout status statefulset/${name}`);
    assert.equal(this.#pods().length, 6);
    await this.#waitUntilHealthy();
    assert.deepEqual(storesOf(await this.status(1)), storesOf(before));
  }

  /**
   * Cuts off member 1 just before member 3 returns with an empty volume. Members 2 and 3 would be a
   * quorum only if member 3 voted as if it remembered its promises.
   */
  async #loseVolume(): Promise<void> {
    const before = await this.status(2);
    const { network, onChange } = this.#kubelet;
    const from = this.pod(1).hostIndex;
    const others = (): number[] => [2, 3].map((id) => this.pod(id).hostIndex);
    const old = this.pod(3);
    onChange.set(this.#application.namespace, ({ phase }) => {
      if (phase === 'starting') for (const to of others()) network.blockTraffic(from, to);
    });
    await this.shell(this.commandInGuide('delete pvc'));
    await pWaitFor(() => this.pod(3) !== old, waitOptions('the new pod'));
    await this.#expectNotReady(3);
    const hasJoined = async (): Promise<boolean> => (await this.status(3)).state !== 'waiting';
    await pWaitFor(hasJoined, waitOptions('member 3 to hear from member 2', 250));
    const { state, store } = await this.status(3);
    assert.equal(state, 'non-voter');
    await Promise.all([2, 3].map((id) => this.expectWriteToFail(id)));
    assert(!this.pod(3).hasBeenReady);
    await assert.rejects(this.#evictInDryRun(2), /disruption budget/);

    for (const to of others()) network.unblockTraffic(from, to);
    await this.#waitUntilHealthy();
    const after = await this.status(3);
    assert.deepEqual(after.groupId, before.groupId);
    assert(!storesOf(before).includes(store));
    assert.deepEqual(storesOf(after), [...storesOf(before).slice(0, 2), store]);
  }

  /** Waits until the server has started, and then for a whole readiness probe. */
  async #expectNotReady(id: number): Promise<void> {
    const state = this.pod(id);
    const answers = (): Promise<boolean> => this.status(id).then(Boolean, () => false);
    await pWaitFor(answers, waitOptions(`member ${id} to start`, 250));
    // One probe may have begun earlier.
    const probes = state.probes + 2;
    await pWaitFor(() => state.probes >= probes, waitOptions(`the probes of member ${id}`));
    assert(!state.hasBeenReady, `Member ${id} is ready, although it must not vote.`);
  }

  /** Waits until the servers, the Services and the disruption budget all count three members. */
  async #waitUntilHealthy(): Promise<void> {
    const { name, namespace } = this.#application;
    const addresses = memberIds.map((id) => this.pod(id).address).sort();
    const budget = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets/${name}`;
    const isHealthy = async (): Promise<boolean> => {
      const { status } = await callApi<{ status: Record<string, number> }>('GET', budget);
      const selected = await Promise.all(this.#services().map(readyAddresses));
      if (status['currentHealthy'] !== 3 || status['disruptionsAllowed'] !== 1) return false;
      if (selected.some((ready) => ready.join() !== addresses.join())) return false;
      const statuses = await Promise.all(memberIds.map((id) => this.status(id)));
      return statuses.every(({ health }) => health.failuresTolerated === 1);
    };
    await pWaitFor(isHealthy, waitOptions('three healthy members', 500));
  }

  #evictInDryRun(id: number): Promise<unknown> {
    const { name } = this.pod(id).pod.metadata;
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
    return callApi('POST', `${this.api}/pods/${name}/eviction?dryRun=All`, eviction);
  }

  /** Returns the command in the guide's text that contains `words`. */
  protected commandInGuide(words: string): string {
    const command = new RegExp(`\`(kubectl [^\`]*${words}[^\`]*)\``).exec(this.#guide)?.[1];
    return command ?? assert.fail(`The guide has no command with "${words}".`);
  }

  /** Runs commands as an operator would, except that a warning from Kubernetes is an error. */
  protected shell(script: string, input = ''): Promise<string> {
    const strictly = 'kubectl() { command kubectl --warnings-as-errors "$@"; }';
    const cwd = this.#application.folder;
    return run(['bash', '-euc', `${strictly}\n${script}`], { cwd, input });
  }

  #services(): string[] {
    return [this.#application.name, `${this.#application.name}-peers`];
  }

  #pods(): PodState[] {
    const { namespace } = this.#application;
    return this.#kubelet.pods.filter(({ pod }) => pod.metadata.namespace === namespace);
  }

  /** Returns the latest pod of a member. */
  protected pod(id: number): PodState {
    const name = `${this.#application.name}-${id}`;
    const state = this.#pods().findLast(({ pod }) => pod.metadata.name === name);
    return state ?? assert.fail(`There is no pod ${name}.`);
  }

  protected adminCredentials(): Record<'ca' | 'cert' | 'key', string> {
    const read = (file: string): string =>
      readFileSync(join(this.#application.folder, 'certs', file), 'utf8');
    return { cert: read('client-admin.crt'), key: read('client-admin.key'), ca: read('ca.crt') };
  }

  protected async status(id: number): Promise<ReplicaStatus> {
    const node = await connectAdmin({
      address: `${this.pod(id).address}:${this.#application.peerPort}`,
      tls: this.adminCredentials(),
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

/** Takes the place of kube-proxy: forwards each connection to the same port of a chosen pod. */
function forward(address: string, port: number, choosePod: () => Promise<string>): void {
  const relay = async (client: net.Socket): Promise<void> => {
    client.on('error', () => undefined);
    const pod = net.connect({ host: await choosePod(), port, noDelay: true });
    await pipeline(client, pod, client).catch(() => undefined);
  };
  net.createServer({ noDelay: true }, (client) => void relay(client)).listen(port, address);
}
