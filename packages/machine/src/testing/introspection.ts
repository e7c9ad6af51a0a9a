/** Reads what JavaScript hides, such as the variables of a closure, through Node's inspector. */
import type { Runtime, Session } from 'node:inspector';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';

/** The inspector has only IDs of objects. This passes the objects themselves to it, and back. */
const exchange: { value?: unknown } = {};
const objectGroup = 'rsl';

type Properties = Runtime.GetPropertiesReturnType & {
  readonly privateProperties?: readonly Runtime.InternalPropertyDescriptor[];
};

export class Introspection {
  readonly #session: Session;
  readonly #exchangeId: string | undefined;
  /** The file of each script, by the script's ID. */
  readonly #files = new Map<string, string>();

  /** Throws if the runtime has no inspector. */
  constructor() {
    this.#session = new (process.getBuiltinModule('node:inspector').Session)();
    this.#session.connect();
    this.#session.on('Debugger.scriptParsed', ({ params: { scriptId, url } }) =>
      this.#files.set(scriptId, url),
    );
    // Jest gives this library another global object than the one that the inspector sees.
    const global = runInThisContext('globalThis') as object;
    Reflect.set(global, '__rslExchange', exchange);
    try {
      this.#exchangeId = this.#idFrom('Runtime.evaluate', { expression: '__rslExchange' });
    } finally {
      Reflect.deleteProperty(global, '__rslExchange');
    }
  }

  /** Returns undefined for a native or a bound function. */
  fileOf(method: object): string | undefined {
    const location = this.#inspect(method, (found) => internalOf(found, '[[FunctionLocation]]'));
    const { scriptId } = (location?.value ?? {}) as { scriptId?: string };
    if (scriptId === undefined) return undefined;
    if (!this.#files.has(scriptId)) {
      this.#post('Debugger.enable', {}); // This reports all scripts.
      this.#post('Debugger.disable', {});
      if (!this.#files.has(scriptId)) this.#files.set(scriptId, '');
    }
    const url = this.#files.get(scriptId) as string;
    return url.startsWith('file:') ? fileURLToPath(url) : url;
  }

  /** Returns the current values of the variables around a function, except for the globals. */
  variablesOf(method: object): [name: string, value: unknown][] {
    const [scopes = []] = this.#inspect(method, (found) =>
      this.#take([internalOf(found, '[[Scopes]]')]),
    ) as [{ description: string; object: object }[]?];
    return Array.from(scopes)
      .filter(({ description }) => description !== 'Global' && description !== 'Script')
      .flatMap(({ object }) => Object.entries(object));
  }

  privateFieldsOf(object: object): unknown[] {
    return this.#inspect(object, ({ privateProperties = [] }) =>
      this.#take(privateProperties.map(({ value }) => value)),
    );
  }

  #inspect<T>(object: object, read: (properties: Properties) => T): T {
    exchange.value = object;
    try {
      const objectId = this.#callOnExchange('function () { return this.value }', []);
      return read(this.#post('Runtime.getProperties', { objectId, ownProperties: true }));
    } finally {
      exchange.value = undefined;
      this.#post('Runtime.releaseObjectGroup', { objectGroup });
    }
  }

  #take(remotes: readonly (Runtime.RemoteObject | undefined)[]): unknown[] {
    const args = remotes.map((remote) => {
      const { objectId, unserializableValue, value } = remote ?? {};
      return { objectId, unserializableValue, value: value as unknown };
    });
    this.#callOnExchange('function (...values) { this.value = values }', args);
    return exchange.value as unknown[];
  }

  #callOnExchange(functionDeclaration: string, args: readonly object[]): string | undefined {
    const params = {
      functionDeclaration,
      arguments: args,
      objectId: this.#exchangeId,
      objectGroup,
    };
    return this.#idFrom('Runtime.callFunctionOn', params);
  }

  #idFrom(method: string, params: object): string | undefined {
    return this.#post<{ result: Runtime.RemoteObject }>(method, params).result.objectId;
  }

  /** A session within the process answers before `post` returns. */
  #post<T>(method: string, params: object): T {
    let reply: { error: Error | null; result: unknown } | undefined;
    this.#session.post(method, params, (error, result) => (reply = { error, result }));
    if (reply?.error !== null) throw reply?.error ?? new Error(`no answer to ${method}`);
    return reply.result as T;
  }
}

const internalOf = (properties: Properties, name: string): Runtime.RemoteObject | undefined =>
  properties.internalProperties?.find((property) => property.name === name)?.value;
