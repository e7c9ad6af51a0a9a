/** The functions that a handler must not call, because their results differ between replicas. */
import { checkUse, currentPhase, noteRead, type Source } from './determinism.ts';

/** The forbidden functions of one object. */
export interface Forbidden {
  readonly label: string;
  readonly source: Source;
  readonly keys: readonly string[];
  /** Returns what set-up code gets. Without it, that code is refused too. */
  readonly fixedResult?: (key: string) => unknown;
}

export const forbidden = {
  performance: { label: 'performance', source: 'uptime', keys: ['now'], fixedResult: () => 0 },
  hrtime: { label: 'process.hrtime', source: 'uptime', keys: ['bigint'], fixedResult: () => 0n },
  process: {
    label: 'process',
    source: 'uptime',
    keys: ['hrtime', 'uptime'],
    fixedResult: (key) => (key === 'hrtime' ? [0, 0] : 0),
  },
  temporal: {
    label: 'Temporal.Now',
    source: 'time',
    keys: ['instant', 'plainDateISO', 'plainDateTimeISO', 'plainTimeISO', 'zonedDateTimeISO'],
  },
  os: {
    label: 'os',
    source: 'environment',
    keys: ['hostname', 'networkInterfaces', 'uptime', 'freemem', 'loadavg'],
  },
  webCrypto: { label: 'crypto', source: 'random', keys: ['randomUUID', 'getRandomValues'] },
  nodeCrypto: {
    label: 'crypto',
    source: 'random',
    keys: [
      'randomUUID',
      'randomUUIDv7',
      'randomBytes',
      'pseudoRandomBytes',
      'randomInt',
      'randomFill',
      'randomFillSync',
      'generateKeySync',
      'generateKeyPairSync',
      'generatePrimeSync',
      'publicEncrypt',
      'encapsulate',
    ],
  },
} satisfies Record<string, Forbidden>;

/** Returns a replacement for the method `key` of `object`. `onUse` is called before each check. */
export const guardFunction = (
  object: object,
  key: string,
  { fixedResult, label, source }: Forbidden,
  onUse?: (key: string) => void,
): object => {
  const apply = (target: () => unknown, _self: unknown, args: unknown[]): unknown => {
    const what = `${label}.${key}()`;
    if (fixedResult !== undefined && currentPhase() === 'set-up') {
      noteRead(what, source, apply);
      return fixedResult(key);
    }
    onUse?.(key);
    checkUse(what, source);
    return Reflect.apply(target, object, args);
  };
  return new Proxy(Reflect.get(object, key) as () => unknown, { apply });
};
