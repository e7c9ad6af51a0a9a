/** The view of a plain object in the state: a proxy, whose handler is the view itself. */
import { SeededMap } from '@rsl/bytes';
import { chargeScan, chargeSteps, stepCosts } from '../guards/early-steps.ts';
import { longNameProblem, propertyNameLengthMax } from '../values/argument-limits.ts';
import { type Contents, viewKey } from '../values/contents.ts';
import { setProperty } from '../values/value-reader.ts';
import { Cell, type Fields } from './cell.ts';
import { allKeys, inspectKey, inspectView, keyList, View, type ViewOwner } from './view.ts';

/** Holds the place of a deleted property until the commit, so that an undo restores the order. */
const deleted = Symbol('deleted');

/** A proxy has no data in its target, but `console.log` looks there for a way to show it. */
export const createTarget = <T extends object>(target: T): T =>
  Object.defineProperty(target, inspectKey, { value: inspectView, configurable: true });

const objectTarget = createTarget({});

/** The traps that objects and arrays share. Each name of a trap is reserved in this class. */
export abstract class ProxyView extends View implements ProxyHandler<object> {
  abstract get(target: object, key: string | symbol): unknown;
  abstract hasOwn(key: string): boolean;
  abstract assign(key: string, value: unknown): void;

  set(_: object, key: string | symbol, value: unknown, receiver: object): boolean {
    // An object that inherits from the view gets the property itself.
    if (receiver !== this.value) return Reflect.set({}, key, value, receiver);
    if (typeof key === 'symbol') this.refuse(' has a symbol as its key', key);
    const setsPrototype = key === '__proto__' && this.getPrototypeOf() !== null;
    if (!setsPrototype || this.hasOwn(key)) this.assign(key, value);
    else this.setPrototypeOf();
    return true;
  }

  defineProperty(_: object, key: string | symbol, descriptor: PropertyDescriptor): boolean {
    if (typeof key === 'symbol') this.refuse(' has a symbol as its key', key);
    if ('get' in descriptor || 'set' in descriptor) this.refuse(' is a getter or setter', key);
    const exists = this.hasOwn(key);
    const { configurable = exists, enumerable = exists, writable = exists } = descriptor;
    if (!(configurable && enumerable && writable))
      this.refuse(' is non-enumerable or read-only; use an ordinary property', key);
    if ('value' in descriptor || !exists) this.assign(key, descriptor.value);
    return true;
  }

  getOwnPropertyDescriptor(target: object, key: string | symbol): PropertyDescriptor | undefined {
    if (typeof key === 'symbol' || !this.hasOwn(key)) return undefined;
    return { value: this.get(target, key), writable: true, enumerable: true, configurable: true };
  }

  has(_: object, key: string | symbol): boolean {
    return (typeof key === 'string' && this.hasOwn(key)) || key in (this.getPrototypeOf() ?? none);
  }

  getPrototypeOf(): object | null {
    this.owner.onPrototypeRead(this);
    return Reflect.getPrototypeOf(this.cell.data as object);
  }

  setPrototypeOf(): boolean {
    return this.refuse(' cannot get another prototype; use a Map for keys such as __proto__');
  }

  preventExtensions(): boolean {
    return this.refuse(
      ' is part of the state, which cannot be frozen or sealed; freeze a copy instead. ' +
        "With Immer or Redux Toolkit, call setAutoFreeze(false) at the top of the machine's module",
    );
  }
}

const none = Object.create(null) as object;

export class ObjectView extends ProxyView {
  /** The keys that were added since a deleted key was added again. The commit moves them last. */
  declare lateKeys: SeededMap<string, true> | undefined;

  /** `proxy` is one that forwards to this view; see deferred-views.ts. */
  constructor(owner: ViewOwner, cell: Cell, proxy?: object) {
    super(owner, cell, objectTarget);
    this.value = proxy ?? new Proxy(objectTarget, this);
    // V8 searches for a trap at every access, without a cache, and finds an own property sooner.
    this.get = objectTraps.get;
    this.lateKeys = undefined;
  }

  get(_: object, key: string | symbol): unknown {
    // V8 compares two values faster once it knows their type.
    if (typeof key === 'symbol' && key === viewKey) return this;
    this.owner.onRead(this, key);
    const item = (this.cell.data as Fields)[key as string];
    if (item instanceof Cell) return this.owner.reach(this, key, item);
    if (item === undefined && key === 'toJSON') this.owner.onToJsonRead(this);
    if (typeof item !== 'symbol' || item !== deleted) return item;
    return Reflect.get(this.getPrototypeOf() ?? none, key, this.value);
  }

  hasOwn(key: string): boolean {
    const data = this.cell.data as Fields;
    this.owner.onRead(this, key);
    return Object.hasOwn(data, key) && data[key] !== deleted;
  }

  ownKeys(): string[] {
    this.owner.onKeysListed(this);
    this.owner.onRead(this, keyList);
    return this.listKeys();
  }

  listKeys(): string[] {
    const data = this.cell.data as Fields;
    const late = this.lateKeys;
    let keys = Object.keys(data);
    // A deleted key has a step of the commit that removes it.
    if (this.owner.commitSteps.length > 0) keys = keys.filter((key) => data[key] !== deleted);
    chargeScan(keys.length, 10 * (keys.length + 1));
    if (late === undefined) return keys;
    // Let an object order the keys, because those that are integers stay first.
    const all = [...keys.filter((key) => !late.has(key)), ...late.keys()];
    return Object.keys(Object.fromEntries(all.map((key) => [key, 0])));
  }

  /** Counts as one read of the whole object, which keeps the read set of a watch small. */
  override readInto(contents: Contents): void {
    const { owner } = this;
    const data = this.cell.data as Fields;
    owner.onRead(this, allKeys);
    const keys = this.listKeys();
    chargeSteps(stepCosts.stateRead * keys.length);
    const items = (contents.items = new Array<unknown>(2 * keys.length));
    for (let i = 0; i < keys.length; i += 1) {
      const key = (items[2 * i] = keys[i] as string);
      const item = data[key];
      if (item === undefined && key === 'toJSON') owner.onToJsonRead(this);
      items[2 * i + 1] = item instanceof Cell ? owner.reach(this, key, item) : item;
    }
  }

  assign(key: string, value: unknown): void {
    const { owner } = this;
    if (key.length > propertyNameLengthMax) this.refuse(longNameProblem);
    const item = owner.prepare(this, key, value);
    const data = this.cell.data as Fields;
    owner.beginWrite(this, key);
    owner.addToChecksum(item);
    const exists = Object.hasOwn(data, key);
    const old = exists ? data[key] : deleted;
    if (!Object.is(old, item)) owner.onChange(this, key);
    if (old === deleted) owner.onChange(this, keyList);
    if (exists) {
      data[key] = item;
      owner.undoSteps.push(() => {
        data[key] = old;
      });
    } else {
      setProperty(data, key, item);
      owner.undoSteps.push(() => {
        delete data[key];
      });
    }
    if (old === deleted && (exists || this.lateKeys !== undefined)) this.addLateKey(data, key);
    owner.onRemoved(old);
  }

  addLateKey(data: Fields, key: string): void {
    if (this.lateKeys !== undefined) {
      this.lateKeys.set(key, true);
      return;
    }
    const keys = (this.lateKeys = new SeededMap<string, true>().set(key, true));
    this.owner.undoSteps.push(() => (this.lateKeys = undefined));
    this.owner.commitSteps.push(() => {
      this.lateKeys = undefined;
      for (const late of keys.keys()) {
        const item = data[late];
        delete data[late];
        setProperty(data, late, item);
      }
    });
  }

  deleteProperty(_: object, key: string | symbol): boolean {
    if (typeof key === 'symbol' || !this.hasOwn(key)) return true;
    const data = this.cell.data as Fields;
    this.owner.beginWrite(this, key);
    const old = data[key];
    this.owner.addToChecksum(deleted);
    this.owner.onChange(this, key);
    this.owner.onChange(this, keyList);
    data[key] = deleted;
    this.lateKeys?.delete(key);
    this.owner.undoSteps.push(() => {
      data[key] = old;
    });
    this.owner.commitSteps.push(() => {
      if (data[key] === deleted) delete data[key];
    });
    this.owner.onRemoved(old);
    return true;
  }
}

const objectTraps: { readonly get: ObjectView['get'] } = ObjectView.prototype;
