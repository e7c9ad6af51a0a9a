/**
 * A real Kubernetes control plane with CoreDNS, which enforces the restricted Pod Security level in
 * every namespace. It uses the usual ports, so it needs a network namespace.
 */
import { spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { run } from './programs.ts';

/** The address of `kubectl proxy`, which adds the credentials. */
const apiUrl = 'http://127.0.0.1:8001';
/** The pods can reach every port of this process's network namespace at this address. */
export const apiServerAddress = '10.96.0.1';
export const dnsAddress = '10.96.0.10';

/** The node controllers are left out, because the simulated nodes send no heartbeats. */
const controllers = [
  'statefulset',
  'disruption',
  'endpointslice',
  'serviceaccount',
  'persistentvolume-binder',
  'pvc-protection',
];

export async function callApi<T>(method: string, path: string, body?: object): Promise<T> {
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const request = { method, headers: { 'content-type': type }, body: JSON.stringify(body) };
  const response = await fetch(apiUrl + path, request);
  if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
  return (await response.json()) as T;
}

export const list = async <T>(path: string): Promise<T[]> =>
  (await callApi<{ items: T[] }>('GET', path)).items;

/** Returns the values in base64, by key. */
export const readSecret = async (
  namespace: string,
  name: string,
): Promise<Record<string, string>> =>
  (
    await callApi<{ data: Record<string, string> }>(
      'GET',
      `/api/v1/namespaces/${namespace}/secrets/${name}`,
    )
  ).data;

export const addLocalAddress = (address: string): Promise<string> =>
  run(['ip', 'address', 'add', address, 'dev', 'lo']);

/** Also points the kubectl commands of this process at the control plane. */
export async function startControlPlane(directory: string): Promise<void> {
  for (const address of [apiServerAddress, dnsAddress]) await addLocalAddress(address);
  const write = (name: string, contents: string | object): string => {
    const text = typeof contents === 'string' ? contents : JSON.stringify(contents);
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const start = (program: string, ...args: readonly string[]): void => {
    const cwd = join(directory, program);
    mkdirSync(cwd);
    const log = openSync(join(cwd, 'log'), 'a');
    spawn(program, args, { cwd, stdio: ['ignore', log, log] }).on('exit', (code) => {
      throw new Error(`${program} has exited with code ${code}.`);
    });
  };
  const token = randomUUID();
  const kubeconfig = write('kubeconfig', kubeconfigFor(token));
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const key = write('accounts.key', String(privateKey.export({ type: 'pkcs1', format: 'pem' })));
  start('etcd');
  start(
    'kube-apiserver',
    '--etcd-servers=http://127.0.0.1:2379',
    '--cert-dir=.',
    `--advertise-address=${apiServerAddress}`,
    '--service-cluster-ip-range=10.96.0.0/16',
    '--service-account-issuer=test',
    `--service-account-key-file=${key}`,
    `--service-account-signing-key-file=${key}`,
    `--token-auth-file=${write('tokens.csv', `${token},admin,1,system:masters`)}`,
    `--admission-control-config-file=${write('admission.json', admission)}`,
    // Only Pod Security should refuse a privileged pod.
    '--allow-privileged',
    '--disable-admission-plugins=TaintNodesByCondition',
  );
  start('kubectl', `--kubeconfig=${kubeconfig}`, 'proxy');
  const isReady = async (): Promise<boolean> =>
    (await fetch(`${apiUrl}/readyz`).catch(() => undefined))?.ok === true;
  await pWaitFor(isReady, waitOptions('the API server', 250));
  const common = [`--kubeconfig=${kubeconfig}`, '--leader-elect=false', '--secure-port=0'];
  start('kube-controller-manager', ...common, `--controllers=${controllers.join()}`);
  start('kube-scheduler', ...common);
  const zone = `kubernetes cluster.local {\n endpoint ${apiUrl}\n}`;
  start('coredns', '-conf', write('Corefile', `. {\n bind ${dnsAddress}\n ${zone}\n}`));
  process.env['KUBECACHEDIR'] = join(directory, 'kubectl-cache');
  process.env['KUBECONFIG'] = kubeconfig;
}

const kubeconfigFor = (token: string): object => ({
  clusters: [
    {
      name: 'test',
      cluster: { server: 'https://127.0.0.1:6443', 'insecure-skip-tls-verify': true },
    },
  ],
  users: [{ name: 'test', user: { token } }],
  contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  'current-context': 'test',
});

const admission = {
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'AdmissionConfiguration',
  plugins: [
    {
      name: 'PodSecurity',
      configuration: {
        apiVersion: 'pod-security.admission.config.k8s.io/v1',
        kind: 'PodSecurityConfiguration',
        defaults: { enforce: 'restricted', warn: 'restricted' },
      },
    },
  ],
};
