/** Preloaded into every process, to work around two faults of Wine. */
const fs = require('node:fs');
const { Socket } = require('node:net');

// Wine fails a connection if keep-alive is set before it is established.
const setKeepAlive = Reflect.get(Socket.prototype, 'setKeepAlive');
Socket.prototype.setKeepAlive = function (...args) {
  if (!this.connecting) return setKeepAlive.apply(this, args);
  return this.once('connect', () => setKeepAlive.apply(this, args));
};

// Wine fails `fstat` on the output file, which it has inherited from Linux.
const { fstatSync } = fs;
fs.fstatSync = (fd, options) =>
  fd === 1 ? fs.statSync(__filename, options) : fstatSync(fd, options);
require('node:module').syncBuiltinESMExports();
