/** Checks the Host header of a request, to prevent DNS rebinding. */

const LOOPBACK_HOST = /^(127\.0\.0\.1|localhost|\[::1\])(:\d{1,5})?$/;

/**
 * Whether the host is a loopback name, which no web site can rebind. Any port is accepted, because `ssh -L`, `docker
 * -p` and `kubectl port-forward` choose their own.
 */
export const isLoopbackHost = (host: string): boolean => LOOPBACK_HOST.test(host);

/** Returns the valid Host headers for a URL. Browsers omit the scheme's default port, but some proxies include it. */
export const hostsOf = ({ host, port, protocol }: URL): readonly string[] =>
  port === "" ? [host, `${host}:${protocol === "https:" ? 443 : 80}`] : [host];
