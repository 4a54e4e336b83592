const LOOPBACK = /^((::ffff:)?127(\.\d{1,3}){3}(:|$)|::1$|\[::1\])/i;

/**
 * Whether an IP address is a loopback address. A port may follow the address, as in `127.0.0.1:80` or `[::1]:80`. No
 * host name counts as a loopback address, not even `localhost`.
 */
export const isLoopback = (address: string): boolean => LOOPBACK.test(address);
