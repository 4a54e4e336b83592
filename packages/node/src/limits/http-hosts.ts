/** Checks the Host header of a request, to prevent DNS rebinding. */

const LOOPBACK_HOST = /^(127\.0\.0\.1|localhost|\[::1\])(:\d{1,5})?$/;

/**
 * Whether the host is a loopback name, which a web site cannot use for DNS rebinding. Any port is accepted, because
 * `ssh -L`, `docker -p` and `kubectl port-forward` can expose the server on a different port.
 */
export const isLoopbackHost = (host: string): boolean => LOOPBACK_HOST.test(host);

/** Returns the valid Host headers for a URL. Browsers omit the scheme's default port, but some proxies include it. */
export const hostsOf = ({ host, port, protocol }: URL): readonly string[] =>
  port === "" ? [host, `${host}:${protocol === "https:" ? 443 : 80}`] : [host];
