import { loadAddon } from '@rsl/addon';
import { DeviceUnavailableError } from '@rsl/core';
import type { RdmaAddon, DevicePort, NativeNetworkOptions } from './native.ts';
import { parseNetworkOptions, type RdmaOptions } from './options.ts';

/** One port of an RDMA device. */
export interface RdmaDevice {
  /** As `ibv_devices` has it: `mlx5_0`. */
  readonly name: string;
  /** 1, 2, … */
  readonly port: number;
  readonly linkLayer: 'ethernet' | 'infiniband';
  readonly state: 'down' | 'initializing' | 'armed' | 'active' | 'unknown';
  /** Where one can listen. Empty on InfiniBand: there it is the address of its IP interface. */
  readonly addresses: readonly string[];
}

/** The first thing that is missing. */
export type RdmaProbeErrorCode =
  | 'unsupported-platform'
  | 'no-addon'
  | 'no-library'
  | 'no-kernel-module'
  | 'no-device'
  | 'no-permission'
  | 'no-active-port'
  | 'wrong-address'
  | 'locked-memory';

/** Whether a transport would open; `message` says what is missing, and what to do. */
export type RdmaProbeResult =
  | { readonly ok: true; readonly devices: readonly RdmaDevice[] }
  | { readonly ok: false; readonly code: RdmaProbeErrorCode; readonly message: string };

const remedies = {
  'no-library': 'install it: apt-get install libibverbs1 librdmacm1 ibverbs-providers',
  'no-kernel-module': 'load them: modprobe -a ib_uverbs rdma_ucm',
  'no-device':
    'put one in, load the module of its driver, or make one in software: ' +
    'rdma link add rxe0 type rxe netdev eth0',
  'no-permission': 'let this user read and write /dev/infiniband/*',
  'no-active-port':
    'connect a cable and set the interface up (ip link set eth0 up; ibv_devinfo); on InfiniBand ' +
    'a subnet manager has to run',
  'wrong-address': 'listen on the IP address of one (rdma link; ip address)',
  'locked-memory':
    'raise the limit (ulimit -l; LimitMEMLOCK= of systemd), or lower lanesMax, credits or ' +
    'slotBytes',
} as const;

const states: readonly RdmaDevice['state'][] = [
  'unknown',
  'down',
  'initializing',
  'armed',
  'active',
  'active',
];

/**
 * Finds out whether this machine has what `rdma` needs, by trying it: libraries, kernel modules,
 * a device with an active port, permissions, and as much locked memory as these options take.
 * With `listen` also whether that address is one of a device. Never throws for what is missing, on
 * any platform; RSL_INVALID_OPTION for an option that is wrong.
 */
export function probeRdma(options: Partial<RdmaOptions> = {}): RdmaProbeResult {
  const wanted = parseNetworkOptions(options);
  let addon: RdmaAddon;
  try {
    addon = loadAddon<RdmaAddon>('@rsl/transport-rdma', import.meta.url);
  } catch (error) {
    if (!(error instanceof DeviceUnavailableError)) throw error;
    const code = process.platform === 'linux' ? 'no-addon' : 'unsupported-platform';
    return { ok: false, code, message: error.message };
  }
  return probeWithAddon(addon, wanted);
}

export function probeWithAddon(addon: RdmaAddon, wanted: NativeNetworkOptions): RdmaProbeResult {
  try {
    return { ok: true, devices: addon.probe(wanted).map(deviceOf) };
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : '';
    if (!(error instanceof Error) || !isFault(code)) throw error;
    return { ok: false, code, message: `${error.message}; ${remedies[code]}` };
  }
}

const deviceOf = ({ state, ...port }: DevicePort): RdmaDevice => ({
  ...port,
  state: states[state] ?? 'unknown',
});

const isFault = (code: string): code is keyof typeof remedies => Object.hasOwn(remedies, code);
