/** The values of the labels `shoal.secret-env`, `shoal.health-http` and `shoal.runtime`. */
import { pathBytesMax, portMax } from '../../base/limits.ts';
import type { ValueType } from '../values.ts';

export interface SecretVariable {
  /** Absent if the secret is an env file. */
  readonly name?: string;
  /** The target of one of the service's secrets. */
  readonly target: string;
}

/** Java's and .NET's settings have dots and hyphens. */
export const variableName = /^[a-z_][\w.-]*$/i;

/** Errors do not quote what follows the name: it may be a password, written there by mistake. */
export const secretVariable: ValueType<SecretVariable> = {
  syntax: 'VARIABLE=TARGET of a secret, or the TARGET of a secret that is an env file',
  parse: (text) => {
    const at = text.indexOf('=');
    if (at === -1) return { target: text };
    const [name, target] = [text.slice(0, at), text.slice(at + 1)];
    if (!variableName.test(name)) {
      const rule = 'use letters, digits and _.- and begin with a letter or _';
      throw new Error(`${JSON.stringify(name)} is not the name of a variable: ${rule}`);
    }
    if (target === '') throw new Error(`variable ${name} names no secret`);
    return { name, target };
  },
};

export interface HttpCheck {
  /** Only for the header `Host`: the request always goes to the task. */
  readonly host?: string;
  readonly port: number;
  /** May have a query. */
  readonly path: string;
}

export const httpCheck: ValueType<HttpCheck> = {
  syntax: '[HOST]:PORT[/PATH]',
  plain: (text) => text.trim(),
  parse: (text) => {
    if (text.length > pathBytesMax) throw new Error(`it has more than ${pathBytesMax} characters`);
    const refuse = (why: string): never => {
      throw new Error(`${JSON.stringify(text)} is not an HTTP check: ${why}`);
    };
    const [, host, digits, path = '/'] = /^(?:(\w[\w.-]{0,252})?:)?(\d+)(\/.*)?$/s.exec(text) ?? [];
    if (digits === undefined) refuse('write [HOST]:PORT/PATH, such as :8080/healthz');
    const port = Number(digits);
    if (port < 1 || port > portMax) refuse(`the port is not between 1 and ${portMax}`);
    if (/[^!-~]|#/.test(path)) refuse('write spaces, # and what is not ASCII with %, such as %20');
    return { ...(host !== undefined && { host }), port, path };
  },
};

/** Docker's users name these shims where a node of Shoal uses a runtime. */
const shimRuntimes: ReadonlyMap<string, string> = new Map([
  ['io.containerd.runc.v2', 'runc'],
  ['io.containerd.wasmedge.v1', 'crun'],
]);

/** Empty for the node's default. */
export const runtimeName: ValueType<string> = {
  syntax: 'the name of a runtime',
  parse: (text) => {
    if (/^([a-z\d][\w.-]{0,63})?$/i.test(text)) return shimRuntimes.get(text) ?? text;
    const rule = 'use up to 64 letters, digits and _.-, and give its path in daemon.json';
    throw new Error(`${JSON.stringify(text.slice(0, 80))} is not the name of a runtime: ${rule}`);
  },
};
