/**
 * Takes the place of the kubelets of three nodes: runs the pods that the scheduler assigns, probes
 * them, and reports their status. Where a real kubelet would restart or kill a container, this one
 * throws an uncaught error.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Host, NamespaceHosts } from '../../cluster/hosts.ts';
import { type Container, startContainer } from './container.ts';
import { callApi, dnsAddress, list, readSecret } from './control-plane.ts';
import type { Images } from './image.ts';
import { type Pod, type Probe, podSchema } from './pod-schema.ts';
import { outputOf, run } from './programs.ts';
import { Volumes } from './volumes.ts';

/** Each pod gets an address that no pod has had before. */
const podsMax = 14;
const syncIntervalMs = 250;

export interface PodState {
  readonly pod: Pod;
  /** The index in the network's hosts. */
  readonly hostIndex: number;
  readonly address: string;
  /** `started` means that the startup probe has passed. */
  phase: 'starting' | 'started' | 'pre-stop' | 'stopping' | 'stopped';
  /** The number of readiness probes that have ended. */
  probes: number;
  isReady: boolean;
  hasBeenReady: boolean;
  container?: Container;
}

export class Kubelet {
  readonly network = new NamespaceHosts(podsMax);
  /** Every pod that has been assigned to a node, in order. */
  readonly pods: PodState[] = [];
  /** By namespace. Called just before a container starts, and just before it gets SIGTERM. */
  readonly onChange = new Map<string, (state: PodState) => void>();
  readonly #images: Images;
  readonly #directory: string;
  readonly #volumes: Volumes;

  constructor(images: Images, directory: string) {
    this.#images = images;
    this.#directory = directory;
    this.#volumes = new Volumes(directory);
  }

  async run(): Promise<never> {
    for (const name of ['node-1', 'node-2', 'node-3']) {
      await callApi('POST', '/api/v1/nodes', {
        metadata: { name, labels: { 'kubernetes.io/hostname': name } },
        status: { capacity: { cpu: '4', memory: '16Gi', pods: '110' } },
      });
    }
    for (;;) {
      await this.#volumes.provision();
      for (const pod of await list('/api/v1/pods')) this.#sync(podSchema.parse(pod));
      await sleep(syncIntervalMs);
    }
  }

  #sync(pod: Pod): void {
    if (pod.spec.nodeName === undefined) return;
    const { deletionGracePeriodSeconds, uid } = pod.metadata;
    const state = this.pods.find((known) => known.pod.metadata.uid === uid);
    if (state === undefined) void this.#start(pod);
    else if (deletionGracePeriodSeconds !== undefined && state.phase === 'started') {
      void this.#stop(state, deletionGracePeriodSeconds);
    }
  }

  async #start(pod: Pod): Promise<void> {
    const hostIndex = this.pods.length;
    const host = this.network.hosts[hostIndex] as Host;
    const { address } = host;
    const state: PodState = {
      pod,
      hostIndex,
      address,
      phase: 'starting',
      probes: 0,
      isReady: false,
      hasBeenReady: false,
    };
    this.pods.push(state);
    await run([...host.commandPrefix, 'ip', 'route', 'add', 'default', 'dev', 'eth0']);
    const { containers, hostname, securityContext } = pod.spec;
    const { name, namespace } = pod.metadata;
    const directory = this.#directoryOf(state);
    const mounts = await this.#volumes.mount(pod, directory);
    const search = `${namespace}.svc.cluster.local svc.cluster.local cluster.local`;
    const env = await environmentOf(pod);
    const image = await this.#images.mount(containers[0].image);
    this.onChange.get(namespace)?.(state);
    state.container = await startContainer({
      image,
      directory,
      host,
      hostname,
      etc: {
        hosts: `127.0.0.1 localhost\n${address} ${hostname}\n`,
        'resolv.conf': `search ${search}\nnameserver ${dnsAddress}\noptions ndots:5\n`,
      },
      args: containers[0].args?.map((arg) => expand(arg, env)),
      env,
      user: `${securityContext.runAsUser}:${securityContext.runAsGroup}`,
      supplementaryGroup: securityContext.fsGroup,
      mounts,
    });
    void state.container.exited.then((code) =>
      assert(state.phase === 'stopping' && code === 0, `${name} has exited with code ${code}.`),
    );
    await reportStatus(state, 'Running');
    await runProbes(state);
  }

  async #stop(state: PodState, gracePeriodSeconds: number): Promise<void> {
    const { pod } = state;
    const container = state.container as Container;
    const overdue = (): never =>
      assert.fail(`${pod.metadata.name} has outlasted its grace period.`);
    const timer = setTimeout(overdue, 1_000 * gracePeriodSeconds);
    state.phase = 'pre-stop';
    // Kubernetes would only record the failure of a hook, and stop the member regardless.
    outputOf(await container.exec(pod.spec.containers[0].lifecycle.preStop.exec.command));
    state.phase = 'stopping';
    this.onChange.get(pod.metadata.namespace)?.(state);
    container.kill('SIGTERM');
    await container.exited;
    clearTimeout(timer);
    this.network.isolate(state.hostIndex);
    await this.#volumes.unmount(pod, this.#directoryOf(state));
    Object.assign(state, { phase: 'stopped', isReady: false });
    await reportStatus(state, 'Succeeded');
    const preconditions = { uid: pod.metadata.uid };
    // The StatefulSet's controller may delete the finished pod first.
    await callApi('DELETE', pathOf(pod), { gracePeriodSeconds: 0, preconditions }).catch((error) =>
      assert.match(String(error), /"(NotFound|Conflict)"/),
    );
  }

  #directoryOf({ hostIndex, pod }: PodState): string {
    return join(this.#directory, `pod-${hostIndex}-${pod.metadata.name}`);
  }
}

const pathOf = ({ metadata }: Pod): string =>
  `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;

const expand = (value: string, env: Readonly<Record<string, string>>): string =>
  value.replaceAll(/\$\((\w+)\)/g, (reference, name: string) => env[name] ?? reference);

async function environmentOf({ metadata, spec }: Pod): Promise<Record<string, string>> {
  const env: Record<string, string> = {};
  for (const { secretRef } of spec.containers[0].envFrom) {
    const data = await readSecret(metadata.namespace, secretRef.name);
    for (const [name, base64] of Object.entries(data)) env[name] = atob(base64);
  }
  for (const variable of spec.containers[0].env) {
    if ('value' in variable) env[variable.name] = expand(variable.value, env);
    else {
      const { fieldPath } = variable.valueFrom.fieldRef;
      const [, label = ''] = /^metadata\.labels\['(.+)'\]$/.exec(fieldPath) ?? [];
      env[variable.name] = metadata.labels[label] ?? assert.fail(`There is no ${fieldPath}.`);
    }
  }
  return env;
}

async function reportStatus({ address, isReady, pod }: PodState, phase: string): Promise<void> {
  const lastTransitionTime = new Date().toISOString();
  const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime }];
  const status = { phase, podIP: address, podIPs: [{ ip: address }], conditions };
  await callApi('PATCH', `${pathOf(pod)}/status`, { metadata: { uid: pod.metadata.uid }, status });
}

async function runProbes(state: PodState): Promise<void> {
  const { name } = state.pod.metadata;
  const { livenessProbe, readinessProbe, startupProbe } = state.pod.spec.containers[0];
  if (startupProbe === undefined) state.phase = 'started';
  else
    await repeatProbe(state, startupProbe, 'starting', (failure) => {
      assert(!failure?.isAtThreshold, `The startup probe of ${name} failed: ${failure?.reason}`);
      if (failure === undefined) state.phase = 'started';
    });
  if (livenessProbe !== undefined)
    void repeatProbe(state, livenessProbe, 'started', (failure) => {
      assert(!failure?.isAtThreshold, `The liveness probe of ${name} failed: ${failure?.reason}`);
    });
  await repeatProbe(state, readinessProbe, 'started', async (failure) => {
    const wasReady = state.isReady;
    state.probes += 1;
    state.isReady = failure === undefined || (wasReady && !failure.isAtThreshold);
    state.hasBeenReady ||= state.isReady;
    if (state.isReady === wasReady) return;
    console.log(`  ${name} is ${failure ? `not ready: ${failure.reason}` : 'ready'}`);
    await reportStatus(state, 'Running');
  });
}

/** Probes once per period while the pod is in `phase`. A success is reported as undefined. */
async function repeatProbe(
  state: PodState,
  probe: Probe,
  phase: PodState['phase'],
  onResult: (failure?: { reason: string; isAtThreshold: boolean }) => Promise<void> | void,
): Promise<void> {
  let failures = 0;
  while (state.phase === phase) {
    const period = sleep(1_000 * probe.periodSeconds);
    const reason = await requestProbe(state, probe);
    if (state.phase !== phase) return;
    failures = reason === undefined ? 0 : failures + 1;
    const isAtThreshold = failures >= probe.failureThreshold;
    await onResult(reason === undefined ? undefined : { reason, isAtThreshold });
    if (state.phase === phase) await period;
  }
}

/** Returns the reason for a failure, which tells a slow machine from a server that refuses. */
async function requestProbe({ address, pod }: PodState, probe: Probe): Promise<string | undefined> {
  const { httpGet, timeoutSeconds } = probe;
  const port = pod.spec.containers[0].ports.find(({ name }) => name === httpGet.port);
  assert(port !== undefined, `The container has no port named ${httpGet.port}.`);
  const signal = AbortSignal.timeout(1_000 * timeoutSeconds);
  try {
    // A kubelet has no client certificate, and does not verify the server's.
    const url = `${httpGet.scheme}://${address}:${port.containerPort}${httpGet.path}`;
    const { get } = httpGet.scheme === 'HTTPS' ? https : http;
    const request = get(url, { agent: false, rejectUnauthorized: false, signal });
    const [response] = await once(
      request.on('error', () => undefined),
      'response',
    );
    const body = await text(response);
    return response.statusCode < 400 ? undefined : `${response.statusCode} ${body.trim()}`;
  } catch (error) {
    return signal.aborted ? `no response within ${timeoutSeconds} s` : String(error);
  }
}
