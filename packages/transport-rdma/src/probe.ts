/** Checks whether this machine meets the prerequisites of the RDMA transport. */
import { loadAddon } from '@rsl/addon';
import { isRslError } from '@rsl/core';
import type { RdmaAddon, DevicePort, NativeNetworkOptions } from './native.ts';
import { parseNetworkOptions, type RdmaOptions } from './options.ts';

/** One port of an RDMA device. */
export interface RdmaDevice {
  /** The name listed by `ibv_devices`, such as `mlx5_0`. */
  readonly name: string;
  /** The port number, starting at 1. */
  readonly port: number;
  readonly linkLayer: 'ethernet' | 'infiniband';
  readonly state: 'down' | 'initializing' | 'armed' | 'active' | 'unknown';
  /** IP addresses to listen on. Empty on InfiniBand, where you use the IPoIB address instead. */
  readonly addresses: readonly string[];
}

/** Identifies the first missing prerequisite. */
export type RdmaProbeErrorCode =
  | 'unsupported-platform'
  | 'no-addon'
  | 'no-library'
  | 'no-kernel-module'
  | 'no-device'
  | 'unsupported-device'
  | 'no-permission'
  | 'no-active-port'
  | 'wrong-address'
  | 'locked-memory'
  | 'device-failed';

/** The result of {@link probeRdma}. On failure, `message` describes the problem and the fix. */
export type RdmaProbeResult =
  | { readonly ok: true; readonly devices: readonly RdmaDevice[] }
  | { readonly ok: false; readonly code: RdmaProbeErrorCode; readonly message: string };

const remedies = {
  'no-library': 'install the libraries: apt-get install libibverbs1 librdmacm1 ibverbs-providers',
  'no-kernel-module': 'load the kernel modules: modprobe -a ib_uverbs rdma_ucm',
  'no-device':
    'install a device, load its driver, or create a software device: ' +
    'rdma link add rxe0 type rxe netdev eth0',
  'unsupported-device': 'use an InfiniBand or RoCE device, or the TCP transport',
  'no-permission': 'allow this user to read and write /dev/infiniband/*',
  'no-active-port':
    'connect a cable and bring the interface up (ip link set eth0 up; ibv_devinfo); InfiniBand ' +
    'also needs a running subnet manager',
  'wrong-address': "listen on an RDMA device's IP address (see 'rdma link' and 'ip address')",
  'locked-memory':
    'raise the locked memory limit (ulimit -l, or LimitMEMLOCK= in systemd), or lower the ' +
    'option lanesMax',
  'device-failed': "see the driver's messages (dmesg), or lower the option lanesMax",
} as const;

/** Indexed by `ibv_port_state`. */
const portStates: readonly RdmaDevice['state'][] = [
  'unknown',
  'down',
  'initializing',
  'armed',
  'active',
  'active', // IBV_PORT_ACTIVE_DEFER
];

/**
 * Checks the prerequisites of {@link rdma}, by creating the buffers and queues that these options
 * need on the device port that has the address `listen`. That port must be active. Without
 * `listen`, any address of this machine will do. A missing prerequisite is reported in the result
 * and never thrown, even on an unsupported platform. Throws RSL_INVALID_OPTION for an invalid
 * option.
 */
export function probeRdma(options: Partial<RdmaOptions> = {}): RdmaProbeResult {
  const networkOptions = parseNetworkOptions(options);
  let addon: RdmaAddon;
  try {
    addon = loadAddon<RdmaAddon>('@rsl/transport-rdma', import.meta.url);
  } catch (error) {
    if (!isRslError(error, 'RSL_DEVICE_UNAVAILABLE')) throw error;
    const code = process.platform === 'linux' ? 'no-addon' : 'unsupported-platform';
    return { ok: false, code, message: error.message };
  }
  return probeWithAddon(addon, networkOptions);
}

export function probeWithAddon(
  addon: RdmaAddon,
  networkOptions: NativeNetworkOptions,
): RdmaProbeResult {
  try {
    return { ok: true, devices: addon.probe(networkOptions).map(toDevice) };
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : '';
    if (!(error instanceof Error) || !hasRemedy(code)) throw error;
    return { ok: false, code, message: `${error.message}; ${remedies[code]}` };
  }
}

const toDevice = ({ state, ...port }: DevicePort): RdmaDevice => ({
  ...port,
  state: portStates[state] ?? 'unknown',
});

const hasRemedy = (code: string): code is keyof typeof remedies => Object.hasOwn(remedies, code);
