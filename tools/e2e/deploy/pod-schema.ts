/**
 * The pods that the simulated kubelet can run. Parsing fails on any other field of a pod's spec, so
 * that a new setting in the manifest cannot go untested by accident.
 */
import { z } from 'zod';

/** Fields that need nothing from a kubelet, or that this one knowingly ignores. */
const ignored = (...names: string[]): Record<never, never> =>
  Object.fromEntries(names.map((name) => [name, z.unknown().optional()]));

const probe = z.strictObject({
  httpGet: z.strictObject({ path: z.string(), port: z.string(), scheme: z.string() }),
  periodSeconds: z.number(),
  timeoutSeconds: z.number(),
  failureThreshold: z.number(),
  successThreshold: z.literal(1),
});

const container = z.strictObject({
  ...ignored('name', 'imagePullPolicy', 'resources'),
  ...ignored('terminationMessagePath', 'terminationMessagePolicy'),
  image: z.string(),
  args: z.array(z.string()).optional(),
  envFrom: z.array(z.strictObject({ secretRef: z.strictObject({ name: z.string() }) })).default([]),
  env: z.array(
    z.union([
      z.strictObject({ name: z.string(), value: z.string() }),
      z.strictObject({
        name: z.string(),
        valueFrom: z.object({ fieldRef: z.object({ fieldPath: z.string() }) }),
      }),
    ]),
  ),
  ports: z.array(z.object({ name: z.string(), containerPort: z.number() })),
  startupProbe: probe.optional(),
  livenessProbe: probe.optional(),
  readinessProbe: probe,
  lifecycle: z.strictObject({
    preStop: z.object({ exec: z.object({ command: z.array(z.string()) }) }),
  }),
  securityContext: z.strictObject({
    allowPrivilegeEscalation: z.literal(false),
    readOnlyRootFilesystem: z.literal(true),
    capabilities: z.strictObject({ drop: z.tuple([z.literal('ALL')]) }),
  }),
  volumeMounts: z.array(
    z.strictObject({ name: z.string(), mountPath: z.string(), readOnly: z.boolean().optional() }),
  ),
});

const volume = z.union([
  z.strictObject({ name: z.string(), persistentVolumeClaim: z.object({ claimName: z.string() }) }),
  z.strictObject({
    name: z.string(),
    secret: z.strictObject({ secretName: z.string(), defaultMode: z.number() }),
  }),
]);

export const podSchema = z.object({
  metadata: z.object({
    name: z.string(),
    namespace: z.string(),
    uid: z.string(),
    labels: z.record(z.string(), z.string()),
    deletionGracePeriodSeconds: z.number().optional(),
  }),
  spec: z.strictObject({
    ...ignored('affinity', 'preemptionPolicy', 'priority', 'schedulerName', 'tolerations'),
    ...ignored('restartPolicy', 'serviceAccount', 'serviceAccountName', 'subdomain'),
    ...ignored('terminationGracePeriodSeconds'),
    nodeName: z.string().optional(),
    hostname: z.string(),
    dnsPolicy: z.literal('ClusterFirst'),
    automountServiceAccountToken: z.literal(false),
    enableServiceLinks: z.literal(false),
    securityContext: z.strictObject({
      ...ignored('runAsNonRoot', 'seccompProfile'),
      runAsUser: z.number(),
      runAsGroup: z.number(),
      fsGroup: z.number(),
      fsGroupChangePolicy: z.literal('OnRootMismatch'),
    }),
    containers: z.tuple([container]),
    volumes: z.array(volume),
  }),
});

export type Pod = z.infer<typeof podSchema>;
export type Probe = z.infer<typeof probe>;
