/** With these arguments, `unshare` runs a command in a network of its own, which only has the loopback device. */
export const LOOPBACK_ONLY = ["--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
