/** Runs an image in namespaces of its own, with Bubblewrap. It sets no resource limits. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import type { Host } from '../../cluster/hosts.ts';
import type { Image } from './image.ts';
import { type Outcome, runToEnd } from './programs.ts';

export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly isReadOnly?: boolean;
}

/** The root file system is always read-only, and the process has no capabilities. */
export interface ContainerSpec {
  readonly image: Image;
  /** A new folder for the container's log and its files in /etc. */
  readonly directory: string;
  readonly host: Host;
  readonly hostname: string;
  /** The contents of /etc/hosts and /etc/resolv.conf. */
  readonly etc: Readonly<Record<'hosts' | 'resolv.conf', string>>;
  /** The arguments of the image's entry point. Defaults to the image's own. */
  readonly args: readonly string[] | undefined;
  readonly env: Readonly<Record<string, string>>;
  /** UID:GID. */
  readonly user: string;
  readonly supplementaryGroup?: number;
  readonly mounts: readonly Mount[];
}

export interface Container {
  /** Resolves with the exit code. */
  readonly exited: Promise<number>;
  /** Returns the output so far. */
  readonly readLog: () => string;
  /** Runs a command as `docker exec` does. */
  readonly exec: (command: readonly string[]) => Promise<Outcome>;
  /** Signals the container's process 1. */
  readonly kill: (signal: NodeJS.Signals) => void;
}

export async function startContainer(spec: ContainerSpec): Promise<Container> {
  const { config } = spec.image;
  const imageEnv = config.Env.map((entry) => entry.split(/=(.*)/s, 2));
  const env = { ...Object.fromEntries(imageEnv), ...spec.env };
  const asUser = dropPrivileges(spec);
  const namespaces = ['--unshare-pid', '--as-pid-1', '--unshare-ipc', '--unshare-uts'];
  const sandbox = ['bwrap', '--info-fd', '3', ...namespaces, '--hostname', spec.hostname];
  const files = [...prepareMounts(spec), '--chdir', config.WorkingDir || '/'];
  const command = [...asUser, ...config.Entrypoint, ...(spec.args ?? config.Cmd ?? [])];
  const [program = '', ...args] = [...spec.host.commandPrefix, ...sandbox, ...files, ...command];
  const child = spawn(program, args, { env, stdio: ['ignore', 'pipe', 'pipe', 'pipe'] });
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (bytes) => appendFileSync(join(spec.directory, 'log'), bytes));
  }
  const exited = once(child, 'close').then(([code]) => code as number);
  const { 'child-pid': pid } = (await json(child.stdio[3] as Readable)) as { 'child-pid': number };
  // Bubblewrap reports the process before it has set up the mounts.
  const isSetUp = (): boolean => readFileSync(`/proc/${pid}/comm`, 'utf8') !== 'bwrap\n';
  await pWaitFor(isSetUp, waitOptions(`${spec.hostname} to start`));
  const enter = ['nsenter', `--target=${pid}`, '--all', '--root', '--wd', ...asUser];
  return {
    exited,
    readLog: () => readFileSync(join(spec.directory, 'log'), 'utf8'),
    exec: (words) => runToEnd([...enter, ...words], { env }),
    kill: (signal) => void process.kill(pid, signal),
  };
}

function dropPrivileges({ supplementaryGroup, user }: ContainerSpec): string[] {
  const [uid, gid] = user.split(':');
  const groups =
    supplementaryGroup === undefined ? '--clear-groups' : `--groups=${supplementaryGroup}`;
  const capabilities = ['--inh-caps=-all', '--bounding-set=-all', '--no-new-privs'];
  return ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, groups, ...capabilities];
}

/** Creates the mount points and the files in /etc. Returns the options for Bubblewrap. */
function prepareMounts({ directory, etc, image, mounts }: ContainerSpec): string[] {
  const options = ['--ro-bind', image.root, '/', '--proc', '/proc', '--dev', '/dev'];
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(etc)) {
    writeFileSync(join(directory, name), text);
    writeFileSync(join(image.root, 'etc', name), '');
    options.push('--ro-bind', join(directory, name), `/etc/${name}`);
  }
  for (const { isReadOnly, source, target } of mounts) {
    mkdirSync(join(image.root, target), { recursive: true });
    options.push(isReadOnly ? '--ro-bind' : '--bind', source, target);
  }
  return options;
}
