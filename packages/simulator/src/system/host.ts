/** A simulated machine, and the processes that run on it. */
import type { SeededRandom } from '@rsl/testing';
import { Disk } from './disk.ts';
import { OpenFiles } from './open-files.ts';
import type { SimNetwork } from './network.ts';
import { currentClock, HostClock, ProcessClock, type SimWorld } from './world.ts';

/** Anything that the kernel releases when its process ends, such as a socket. */
export interface KernelObject {
  /** The file name of a unix socket. */
  readonly path: string | undefined;
  /** `isPowerLoss` means that the kernel has no chance to tell other hosts. */
  release(isPowerLoss: boolean): void;
}

/** A machine. Its disk and its clock outlive its processes. */
export class Host {
  readonly world: SimWorld;
  readonly network: SimNetwork;
  readonly random: SeededRandom;
  readonly clock: HostClock;
  readonly disk: Disk;
  readonly processes = new Set<HostProcess>();
  ip: string;
  /** What `os.platform()` returns. Only on Linux does `O_DSYNC` make a write durable. */
  platform: 'linux' | 'freebsd' = 'linux';
  /** What `jsRuntime.describe()` returns. Change it only while no process runs. */
  runtimeName = 'the simulator';
  /** False from a power loss until the next process starts. Such a host answers no packets. */
  isPoweredOn = true;

  constructor(network: SimNetwork, ip: string, random: SeededRandom, clockRate = 1) {
    this.world = network.world;
    this.network = network;
    this.random = random;
    this.clock = new HostClock(network.world, clockRate);
    this.disk = new Disk(random.fork('disk'));
    this.ip = ip;
    network.hosts.push(this);
  }

  spawn(): HostProcess {
    const process = new HostProcess(this);
    this.isPoweredOn = true;
    this.processes.add(process);
    return process;
  }

  /** Ends all processes without a trace on the network, and loses or tears unsynced writes. */
  losePower(): void {
    this.isPoweredOn = false;
    for (const process of this.processes) process.kill();
    this.disk.losePower();
  }
}

/**
 * A process. Code that runs in one of its callbacks makes simulated system calls, and so do the
 * promise callbacks that follow from it.
 */
export class HostProcess extends ProcessClock {
  readonly host: Host;
  readonly files: OpenFiles;
  readonly kernelObjects = new Set<KernelObject>();
  /** Wakes each of the process's sleeping threads. */
  readonly threadWakers = new Set<() => void>();
  /** The threads that `spawnThread` has started. */
  readonly threads: HostProcess[] = [];
  /** The number of timers from `setInterval` that have not been cleared. */
  intervalCount = 0;
  /** True while a thread other than the main one runs, so that slow calls block no callbacks. */
  isOnOtherThread = false;

  constructor(host: Host) {
    super(host.world, host.clock);
    this.host = host;
    this.files = new OpenFiles(this);
  }

  /** Calls `run` in this process. The promise never settles if the process ends first. */
  call<T>(run: () => T | PromiseLike<T>): Promise<T> {
    return new Promise<void>((resolve) => this.defer(resolve)).then(run);
  }

  /** Starts a thread with an event loop of its own, which is blocked and paused separately. */
  spawnThread(): HostProcess {
    const thread = new HostProcess(this.host);
    this.threads.push(thread);
    return thread;
  }

  /** Like SIGKILL: files and sockets are closed, and the page cache survives. */
  override kill(): void {
    super.kill();
    for (const thread of this.threads) thread.kill();
    this.host.processes.delete(this);
    // A blocked process reserves bandwidth for when it resumes, which it now never will.
    if (this.blockedMs > 0) this.host.network.cancelReservations(this.host);
    this.files.closeAll();
    for (const object of this.kernelObjects) object.release(!this.host.isPoweredOn);
    this.kernelObjects.clear();
  }
}

/** Returns the simulated process that is running, or undefined for any other code. */
export function currentProcess(): HostProcess | undefined {
  const clock = currentClock();
  return clock instanceof HostProcess ? clock : undefined;
}
