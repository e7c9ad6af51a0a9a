/** Runs the members of deploy/docker/compose.yaml, as Docker Compose reads that file. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import pWaitFor from 'p-wait-for';
import { connectAndSend, type Reply } from '../../cluster/connection.ts';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import { deployPath } from '../../cluster/deployments.ts';
import { type Host, NamespaceHosts } from '../../cluster/hosts.ts';
import { startContainer } from './container.ts';
import type { Image } from './image.ts';
import { outputOf, run } from './programs.ts';

interface Service {
  readonly build?: { readonly context: string; readonly dockerfile: string };
  readonly command: readonly string[] | null;
  readonly environment: Readonly<Record<string, string>>;
  readonly healthcheck: { readonly test: readonly string[] };
  readonly ports: readonly { readonly target: number }[];
  readonly volumes: readonly { readonly source: string; readonly target: string }[];
}

export async function checkCompose(image: Image, directory: string): Promise<void> {
  const file = deployPath('docker/compose.yaml');
  const config = await run(['docker-compose', '-f', file, 'config', '--format=json']);
  const services = Object.entries<Service>(JSON.parse(config).services).filter(([, s]) => s.build);
  const network = new NamespaceHosts(services.length);
  const hosts = services.map(([name], i) => `${network.hosts[i]?.address} ${name}\n`).join('');
  const members = await Promise.all(
    services.map(async ([name, service], i) => {
      const { context = '', dockerfile = '' } = service.build ?? {};
      assert.equal(join(context, dockerfile), deployPath('docker/Dockerfile'));
      const host = network.hosts[i] as Host;
      const container = await startContainer({
        image,
        directory: join(directory, `compose-${name}`),
        host,
        hostname: name,
        etc: { hosts: `127.0.0.1 localhost\n${hosts}`, 'resolv.conf': '' },
        args: service.command ?? undefined,
        env: service.environment,
        user: image.config.User,
        mounts: await Promise.all(
          service.volumes.map(async ({ source, target }) => {
            // Docker fills a new volume with the image's folder, including its owner and mode.
            await run(['cp', '--archive', join(image.root, target), join(directory, source)]);
            return { source: join(directory, source), target };
          }),
        ),
      });
      const endpoint = { host: host.address, port: service.ports[0]?.target ?? 0 };
      const call = (...args: string[]): Promise<Reply> =>
        connectAndSend(endpoint, args, hangTimeoutMs);
      const isHealthy = async (): Promise<boolean> =>
        (await container.exec(service.healthcheck.test.slice(1))).isSuccess;
      return { name, call, isHealthy, ...container };
    }),
  );
  const [first] = members;
  assert(first !== undefined && members.length === 3);
  assert.equal(await first.isHealthy(), false);
  outputOf(await first.exec(['rsl-server', 'create-group']));
  for (const { isHealthy, name } of members) await pWaitFor(isHealthy, waitOptions(name, 500));
  assert.equal(await first.call('SET', 'greeting', 'hello'), 'OK');
  for (const { call } of members) assert.equal(await call('GET', 'greeting'), 'hello');
  outputOf(await first.exec(['rsl-server', 'can-stop', '--wait', '60']));
  for (const { exited, kill, readLog } of members) {
    kill('SIGTERM');
    assert.equal(await exited, 0);
    assert.doesNotMatch(readLog(), /ignoring/);
  }
  network.remove();
}
