/** Provides the volumes of pods: an ext4 file system for each claim, and the files of Secrets. */
import { chownSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Mount } from './container.ts';
import { callApi, list, readSecret } from './control-plane.ts';
import type { Pod } from './pod-schema.ts';
import { run } from './programs.ts';

interface Claim {
  readonly metadata: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly spec: {
    readonly accessModes: readonly string[];
    readonly resources: { readonly requests: { readonly storage: string } };
    readonly volumeName?: string;
  };
}

export class Volumes {
  readonly #directory: string;
  readonly #provisioned = new Set<string>();

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Creates a volume for each new claim: a sparse file that is named after the claim's UID. */
  async provision(): Promise<void> {
    for (const { metadata, spec } of await list<Claim>('/api/v1/persistentvolumeclaims')) {
      const { name, namespace, uid } = metadata;
      if (this.#provisioned.has(uid)) continue;
      this.#provisioned.add(uid);
      const [path, capacity] = [join(this.#directory, uid), spec.resources.requests];
      await run(['truncate', `--size=${capacity.storage}B`, path]);
      await run(['mkfs.ext4', '-q', '-E', 'lazy_itable_init,lazy_journal_init', path]);
      const claimRef = { name, namespace, uid };
      await callApi('POST', '/api/v1/persistentvolumes', {
        metadata: { name: uid },
        spec: { accessModes: spec.accessModes, capacity, claimRef, hostPath: { path } },
      });
    }
  }

  /** Mounts the pod's volumes in `directory`, and gives the pod's `fsGroup` access to them. */
  async mount({ metadata, spec }: Pod, directory: string): Promise<Mount[]> {
    const api = `/api/v1/namespaces/${metadata.namespace}`;
    const { fsGroup } = spec.securityContext;
    for (const volume of spec.volumes) {
      const folder = join(directory, volume.name);
      mkdirSync(folder, { recursive: true });
      if ('secret' in volume) {
        const { defaultMode, secretName } = volume.secret;
        const data = await readSecret(metadata.namespace, secretName);
        for (const [name, base64] of Object.entries(data)) {
          writeFileSync(join(folder, name), base64, { encoding: 'base64', mode: defaultMode });
          chownSync(join(folder, name), 0, fsGroup);
        }
        continue;
      }
      const { claimName } = volume.persistentVolumeClaim;
      const claim = await callApi<Claim>('GET', `${api}/persistentvolumeclaims/${claimName}`);
      const file = join(this.#directory, String(claim.spec.volumeName));
      await run(['mount', '-o', 'loop,noinit_itable', file, folder]);
      if (statSync(folder).gid === fsGroup) continue;
      await run(['chgrp', '--recursive', String(fsGroup), folder]);
      await run(['chmod', '--recursive', 'g+rwxs', folder]);
    }
    return spec.containers[0].volumeMounts.map(({ mountPath, name, readOnly = false }) => ({
      source: join(directory, name),
      target: mountPath,
      isReadOnly: readOnly,
    }));
  }

  async unmount({ spec }: Pod, directory: string): Promise<void> {
    for (const volume of spec.volumes) {
      if (!('secret' in volume)) await run(['umount', join(directory, volume.name)]);
    }
  }
}
