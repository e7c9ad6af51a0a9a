/** The user name and password that a client logs in with, and the formats that they must have. */

/** The name and password of a user in the replicas' users file. */
export interface Credentials {
  readonly username: string;
  readonly password: string;
}

export const usernameFormatText = '1 to 64 ASCII letters, digits and the characters . _ @ + -';
export const isValidUsername = (name: string): boolean => /^[\w.@+-]{1,64}$/.test(name);

const passwordBytesMax = 1024;
export const passwordFormatText = `1 to ${passwordBytesMax} bytes without a NUL character`;

/** Checks the length, and rejects NULs because scrypt hashes `a\0` and `a` alike. */
export const isValidPassword = (password: Uint8Array): boolean =>
  password.length > 0 && password.length <= passwordBytesMax && !password.includes(0);
